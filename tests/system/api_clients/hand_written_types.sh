#!/usr/bin/env bash
# hand_written_types.sh CXX OPTION...: the C++ compiler rejects a hand-written grain through which a
# client could forge a caller, or get a secret or a reference. It also rejects `json_decode` of a
# type with a part that has no form in JSON.
set -u
errors=$("$@" -std=c++20 -DJANUS_HAS_API -fsyntax-only -w -x c++ - 2>&1 <<'CPP'
#include <janus/api.hpp>
#include <janus/detail/wire/wire_message.hpp>
#include <janus/grain.hpp>

template <class T> struct Holder {
    T held = {};
    void serialize(auto& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("held", held);
    }
};
struct Caller : Holder<janus::String> {};
struct Login {
    janus::String password;
    void serialize(auto& archive, unsigned) { archive& janus::secret_field("password", password); }
};
struct Msg {
    struct Allowed : Holder<janus::Caller> {};
    struct Nested : Holder<janus::Option<Holder<janus::Caller>>> {};
    struct Read : Holder<janus::Reply<janus::List<Login>>> {};
    struct Refer : Holder<janus::GrainRef<Msg>> {};
    enum class Case { Allowed, Nested, Read, Refer };
    janus::Variant<Allowed, Nested, Read, Refer> value;
};
struct Room {
    explicit Room(Caller) {}
    janus::Behaviour run(janus::Mailbox<Msg>& inbox);
    bool on_authorize(janus::Caller const&, Msg const&);
    void serialize(auto&, unsigned) {}
};
template <> struct janus::type_info<::Caller> {
    static constexpr std::string_view name = "a.Caller";
};
template <> struct janus::type_info<Msg> {
    static constexpr std::string_view name = "Msg";
    static constexpr std::array<std::string_view, 4> cases{"Allowed", "Nested", "Read", "Refer"};
    static janus::WireMessage const wire;
};
template <> struct janus::reply_field<Msg::Read> {
    static constexpr auto pointer = &Msg::Read::held;
};
template <> struct janus::actor_traits<Room> {
    using message = Msg;
    using key = std::tuple<::Caller>;
    static constexpr std::string_view name = "Room", api_name = "Room";
    static constexpr std::array<std::string_view, 4> exposed_calls{"Msg.Allowed", "Msg.Nested",
                                                                   "Msg.Read", "Msg.Refer"};
};
template struct janus::api_table<Room>;

auto const pids = janus::json_decode<janus::List<Holder<janus::Pid>>>("[]");
auto const results = janus::json_decode<janus::HashMap<int, janus::Result<int>>>("{}");
auto const allowed = janus::json_decode<std::tuple<Login, janus::AskError, janus::JsonValue>>("");
CPP
)
for wanted in '2 could pose as any caller' '1 must not have a secret field' \
    '1 must not have a reference' '2 cannot be read from JSON'; do
    if [[ $(grep -c "error.*${wanted#* }" <<<"$errors") != "${wanted%% *}" ]]; then
        printf 'expected: %s\n%s\n' "$wanted" "$errors"
        exit 1
    fi
done
