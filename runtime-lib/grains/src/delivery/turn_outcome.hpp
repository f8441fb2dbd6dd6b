#pragma once
// TurnOutcome says how the handler of a stored message has ended. It is committed with the
// handler's changes, so that a repetition of the message gets the same outcome.

#include <array>

#include <janus/detail/codec/newer_fields.hpp>
#include <janus/detail/codec/stored_field.hpp>
#include <janus/values/ask_error.hpp>

namespace janus::detail {

struct TurnOutcome {
    /// The handler has returned, and the sender wants no reply.
    struct Handled {
        NewerFields newer = {};

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            newer.serialize_with(archive);
        }
    };
    struct Replied {
        Bytes value; ///< For `load_reply`.
        NewerFields newer = {};

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& stored_field("value", value, "#1");
            newer.serialize_with(archive);
        }
    };
    struct Refused {
        AskError error;
        NewerFields newer = {};

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& stored_field("error", error, "#1");
            newer.serialize_with(archive);
        }
    };
    enum class Case : std::uint8_t { Handled, Replied, Refused };

    Variant<Handled, Replied, Refused> value = Handled{};

    static TurnOutcome replied(Bytes reply) { return {Replied{std::move(reply)}}; }
    static TurnOutcome refused(AskError error) { return {Refused{std::move(error)}}; }

    /// Returns true if there is neither a reply nor an error for the sender.
    bool is_handled() const { return holds<Handled>(*this); }
    /// Returns the encoded reply, or null.
    Bytes const* reply() const
    {
        return holds<Replied>(*this) ? &janus::as<Replied>(*this).value : nullptr;
    }
    /// Returns the error, or null.
    AskError const* refusal() const
    {
        return holds<Refused>(*this) ? &janus::as<Refused>(*this).error : nullptr;
    }
};

} // namespace janus::detail

template <> struct janus::type_info<janus::detail::TurnOutcome> {
    static constexpr std::string_view name = "TurnOutcome";
    static constexpr std::array<std::string_view, 3> cases{"Handled", "Replied", "Refused"};
    static constexpr std::array<std::string_view, 3> stored_cases{"#1", "#2", "#3"};
};
