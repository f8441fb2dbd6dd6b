#pragma once
// Context, which passes capabilities, a deadline and cancellation down a chain of calls.

#include <array>
#include <cstdint>
#include <memory>
#include <string_view>

#include <janus/cancel_token.hpp>
#include <janus/list.hpp>
#include <janus/option.hpp>
#include <janus/string.hpp>
#include <janus/values/reflection/type_info.hpp>
#include <janus/values/time_values.hpp>
#include <janus/values/variant.hpp>

namespace janus {

/// Reports that a context lacks a capability. It has the layout of a generated `error` type.
struct CapabilityError {
    /// A required capability is missing.
    struct CapabilityDenied {
        /// Compares two values.
        friend bool operator==(CapabilityDenied const&, CapabilityDenied const&) = default;
        /// Used by generated code.
        template <class Archive> void serialize(Archive&, unsigned) {}
    };

    /// Names the alternatives of `value`.
    enum class Case : std::uint8_t { CapabilityDenied };

    /// The case that this error holds.
    Variant<CapabilityDenied> value;

    /// Compares two errors.
    friend bool operator==(CapabilityError const&, CapabilityError const&) = default;
};

/// Describes `CapabilityError`. Used by generated code.
template <> struct type_info<CapabilityError> {
    /// The name of the type.
    static constexpr std::string_view name = "CapabilityError";
    /// A decoder may skip defaults while it constructs this type.
    static constexpr bool may_skip_defaults = true;
    /// Marks the type as an error type.
    static constexpr bool is_error = true;
    /// Encodes the fields of the error.
    static ErrorCodec const codec;
    /// The names of the cases.
    static constexpr std::array<std::string_view, 1> cases{"CapabilityDenied"};
};

/// Limits what called code may do and for how long, with named capabilities, a deadline and a
/// cancel token.
///
/// A derived context never has more capabilities or a later deadline than its parent, and is
/// cancelled with its parent. A context is a handle to immutable data, which any thread may use.
class Context {
public:
    /// Creates a context with every capability and no deadline.
    Context();

    /// Returns whether the context has all of the capabilities.
    bool has(List<String> const& capabilities) const;
    /// Derives a context that keeps only those of its capabilities that are listed.
    Context only(List<String> const& capabilities) const;

    /// Derives a context whose deadline is the earlier of `deadline` and the current deadline.
    Context with_deadline(Timestamp deadline) const;
    /// Derives a context whose deadline is at most `timeout` from now, in whole milliseconds.
    /// Panics outside an actor, a task or `main`.
    Context with_timeout(Duration timeout) const;
    /// Takes the timeout in milliseconds, as the Janus library does. Used by generated code.
    Context with_timeout(std::int64_t milliseconds) const;
    /// Derives a context that is cancelled with `token` instead of with this context.
    Context with_cancel(CancelToken token) const;

    /// Returns the deadline, if the context has one.
    Option<Timestamp> deadline() const;
    /// Returns the token that is cancelled with this context.
    CancelToken token() const;
    /// Cancels this context and the contexts derived from it.
    void cancel() const;

    /// Returns the string "Context".
    String to_text() const { return String("Context"); }
    /// Returns whether both handles refer to the same context.
    friend bool operator==(Context const&, Context const&) = default;

private:
    struct State;
    explicit Context(std::shared_ptr<State const> state);

    std::shared_ptr<State const> state_;
};

} // namespace janus
