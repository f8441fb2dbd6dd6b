#pragma once
// CancelToken, a cancellation flag that programs pass around explicitly.

#include <array>
#include <cstdint>
#include <memory>
#include <string_view>

#include <janus/option.hpp>
#include <janus/result.hpp>
#include <janus/string.hpp>
#include <janus/values/language/function.hpp>
#include <janus/values/reflection/type_info.hpp>
#include <janus/values/time_values.hpp>
#include <janus/values/variant.hpp>

namespace janus {

/// The reason why `CancelToken::check` failed. It has the layout of a generated `error` type.
struct CancellationError {
    /// The token itself, or the calling task, was cancelled.
    struct Cancelled {
        /// Compares two values.
        friend bool operator==(Cancelled const&, Cancelled const&) = default;
        /// Used by generated code.
        template <class Archive> void serialize(Archive&, unsigned) {}
    };
    /// The token's deadline has passed.
    struct Timeout {
        /// Compares two values.
        friend bool operator==(Timeout const&, Timeout const&) = default;
        /// Used by generated code.
        template <class Archive> void serialize(Archive&, unsigned) {}
    };
    /// An ancestor of the token was cancelled.
    struct ParentCancelled {
        /// Compares two values.
        friend bool operator==(ParentCancelled const&, ParentCancelled const&) = default;
        /// Used by generated code.
        template <class Archive> void serialize(Archive&, unsigned) {}
    };

    /// Names the alternatives of `value`, in order.
    enum class Case : std::uint8_t { Cancelled, Timeout, ParentCancelled };

    /// The case that this error holds.
    Variant<Cancelled, Timeout, ParentCancelled> value;

    /// Compares two errors.
    friend bool operator==(CancellationError const&, CancellationError const&) = default;
};

/// Describes `CancellationError`. Used by generated code.
template <> struct type_info<CancellationError> {
    /// The name of the type.
    static constexpr std::string_view name = "CancellationError";
    /// A decoder may skip defaults while it constructs this type.
    static constexpr bool may_skip_defaults = true;
    /// Marks the type as an error type.
    static constexpr bool is_error = true;
    /// Encodes the fields of the error.
    static ErrorCodec const codec;
    /// The names of the cases.
    static constexpr std::array<std::string_view, 3> cases{"Cancelled", "Timeout",
                                                           "ParentCancelled"};
};

/// Signals that work should be abandoned.
///
/// Cancelling a token cancels its descendants and runs their callbacks, even if the tokens in
/// between have been dropped. It cannot be undone. A token with a deadline counts as cancelled once
/// the deadline has passed, but that runs no callbacks. Copies share the same flag. Any thread may
/// use a token.
class CancelToken {
public:
    /// Creates a token that is not cancelled and has no deadline.
    CancelToken();

    /// Returns a new token that is cancelled with this token and inherits its deadline.
    CancelToken child() const;
    /// Returns a child whose deadline is the earlier of `deadline` and this token's deadline.
    CancelToken child_until(Timestamp deadline) const;
    /// Returns the deadline, if the token has one.
    Option<Timestamp> deadline() const;
    /// Cancels the token and its descendants, and triggers their callbacks.
    void cancel() const;
    /// Returns whether the token was cancelled or its deadline has passed. The deadline is checked
    /// only in an actor, a task or `main`.
    bool is_cancelled() const noexcept;
    /// Fails if the token or the calling task was cancelled, or if the deadline has passed.
    Result<void, CancellationError> check() const;
    /// Registers a callback, which runs in the calling actor, task or `main` on its first turn
    /// after the cancellation. It runs at once if the token is already cancelled, or when the
    /// caller cancels the token itself. It does not run if the caller has ended or was restarted.
    void on_cancel(Function<void()> function) const;

    /// Returns the string "CancelToken".
    String to_text() const { return String("CancelToken"); }
    /// Returns whether both tokens share the same flag.
    friend bool operator==(CancelToken const&, CancelToken const&) = default;

private:
    struct State;
    explicit CancelToken(std::shared_ptr<State> state);
    CancelToken made_child(Option<Timestamp> deadline) const;

    std::shared_ptr<State> state_;
};

} // namespace janus
