#pragma once
// Two versions of the types of a program, written in the style that janusc generates. The second
// version has moved to another file, inserted cases into an enum and into flags, and added fields.

#include <janus/actor.hpp>
#include <janus/detail/wire/wire_message.hpp>

namespace two_versions {

enum class OldAction : std::int32_t { Pay, Refund, Close };
enum class NewAction : std::int32_t { Pay, Hold, GiveBack, Close }; // `Refund` was renamed
enum class OldRights : std::int32_t { Read = 1, Write = 2 };
enum class NewRights : std::int32_t { List = 1, Read = 2, Write = 4, All = 15 };

template <int version> using Action = std::conditional_t<version == 1, OldAction, NewAction>;

template <int version> struct LedgerMsg {
    // `meaning` is the name that the first version has for `action`, or "Hold".
    struct Do {
        Action<version> action{};
        janus::String meaning;
        std::int64_t fee = 7; // only in the second version, with a default
        janus::Reply<Action<version>> reply;
        static constexpr auto reply_pointer = &Do::reply;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("action", action);
            archive& boost::serialization::make_nvp("meaning", meaning);
            if constexpr (version == 2) {
                archive& janus::stored_field("fee", fee, "#9");
            }
            archive& boost::serialization::make_nvp("reply", reply);
        }
    };
    // Makes the receiver call `who`, and reply with the name of the error or an empty string.
    struct Call {
        janus::ActorRef<LedgerMsg> who;
        janus::Reply<janus::String> reply;
        static constexpr auto reply_pointer = &Call::reply;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("who", who);
            archive& boost::serialization::make_nvp("reply", reply);
        }
    };
    struct Limit {
        std::int64_t fee = 0; // only in the second version, without a default
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            if constexpr (version == 2) {
                archive& boost::serialization::make_nvp("fee", fee);
            }
        }
    };
    enum class Case : std::uint8_t { Limit, Do, Call };
    janus::Variant<Limit, Do, Call> value;
};

} // namespace two_versions

template <> struct janus::type_info<two_versions::OldAction> {
    using enum two_versions::OldAction;
    static constexpr std::string_view name = "bank.Action";
    static constexpr std::array<janus::EnumCase<two_versions::OldAction>, 3> cases{
        {{Pay, "Pay"}, {Refund, "Refund"}, {Close, "Close"}}};
};
template <> struct janus::type_info<two_versions::NewAction> {
    using enum two_versions::NewAction;
    static constexpr std::string_view name = "accounts.Action";
    static constexpr std::array<janus::EnumCase<two_versions::NewAction>, 4> cases{
        {{Pay, "Pay"}, {Hold, "Hold"}, {GiveBack, "GiveBack"}, {Close, "Close"}}};
    static constexpr std::array<std::string_view, 4> stored_cases{"Pay", "Hold", "Refund", "Close"};
};
template <> struct janus::type_info<two_versions::OldRights> {
    using enum two_versions::OldRights;
    static constexpr std::string_view name = "bank.Rights";
    static constexpr bool is_flags = true;
    static constexpr std::array<janus::EnumCase<two_versions::OldRights>, 2> cases{
        {{Read, "Read"}, {Write, "Write"}}};
};
template <> struct janus::type_info<two_versions::NewRights> {
    using Rights = two_versions::NewRights;
    static constexpr std::string_view name = "accounts.Rights";
    static constexpr bool is_flags = true;
    static constexpr std::array<janus::EnumCase<Rights>, 4> cases{{{Rights::List, "List"},
                                                                   {Rights::Read, "Read"},
                                                                   {Rights::Write, "Write"},
                                                                   {Rights::All, "All"}}};
};
template <> struct janus::type_info<two_versions::LedgerMsg<1>> {
    static constexpr std::string_view name = "bank.LedgerMsg";
    static constexpr std::array<std::string_view, 3> cases{"Limit", "Do", "Call"};
    static janus::WireMessage const wire;
};
template <> struct janus::type_info<two_versions::LedgerMsg<2>> {
    static constexpr std::string_view name = "accounts.LedgerMsg";
    static constexpr std::string_view former_names[]{"bank.LedgerMsg"};
    static constexpr std::array<std::string_view, 3> cases{"Limit", "Do", "Call"};
    static constexpr std::string_view defaults[]{"Do.fee"};
    static janus::WireMessage const wire;
};
