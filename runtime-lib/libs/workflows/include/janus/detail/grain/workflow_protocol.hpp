#pragma once
// The messages that every workflow receives.

#include <janus/detail/codec/stored_field.hpp>
#include <janus/detail/wire/wire_message.hpp>
#include <janus/reply.hpp>
#include <janus/values.hpp>

namespace janus {

/// The protocol of a workflow whose input is an `In` and whose result is an `Out`.
template <class In, class Out> struct Workflow {
    /// Starts the workflow. A repetition succeeds if its input is equal, unless the workflow has
    /// failed or was cancelled.
    struct Start {
        In input; ///< The argument of `on_run`.
        friend bool operator==(Start const&, Start const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("input", input);
        }
    };
    /// Asks for the result, and is answered when the workflow has ended.
    struct Result {
        Reply<Out> item0; ///< Receives the result or the error.
        static constexpr auto reply_pointer = &Result::item0;
        friend bool operator==(Result const&, Result const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("0", item0);
        }
    };
    /// Makes the workflow fail with `Cancelled` at its next opportunity.
    struct Cancel {
        friend bool operator==(Cancel const&, Cancel const&) = default;
        template <class Archive> void serialize(Archive&, unsigned) {}
    };

    /// Names the alternatives of `value`.
    enum class Case : std::uint8_t { Start, Result, Cancel };
    Variant<Start, Result, Cancel> value; ///< The message.

    friend bool operator==(Workflow const&, Workflow const&) = default;
};

/// Used by generated code.
template <class In, class Out> struct type_info<Workflow<In, Out>> {
    static constexpr std::string_view name = "Workflow";
    static constexpr bool may_skip_defaults = true;
    static constexpr std::array<std::string_view, 3> cases{"Start", "Result", "Cancel"};
    static inline WireMessage const wire = wire_message<Workflow<In, Out>>();
};

} // namespace janus
