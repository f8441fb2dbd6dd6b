#include <catch2.hpp>

#include <janus/codec.hpp>

#include "codec/unknown_field_keeper.hpp"
#include "message/runtime.hpp"
#include "two_nodes.hpp"
#include "two_versions.hpp"
#include "wire/type_registry.hpp"
#include "wire/value_codec.hpp"

namespace two_versions {

namespace {

// Sends a value as one type and reads it as another. Returns the reason if it is refused.
template <class To, class From> janus::Result<To, janus::String> sent_as(From const& value)
{
    two_nodes::Pair nodes;
    janus::detail::ValueWriter writer(nodes.a);
    writer.write("#1", value);
    std::string const bytes = writer.take_bytes();
    janus::detail::ValueReader reader(bytes, nodes.b);
    To read{};
    reader.read("#1", read);
    using Outcome = janus::Result<To, janus::String>;
    return reader.failed() ? Outcome(janus::String(reader.reason())) : Outcome(std::move(read));
}

// Checks that the store and the wire both turn `value` into `expected`.
template <class From, class To> bool becomes(From const& value, To const& expected)
{
    auto const received = sent_as<To>(value);
    return received.is_ok() && *received == expected &&
           janus::decode<To>(*janus::encode(value)) == janus::Option<To>(expected);
}

template <class To, class From> bool is_refused_as(From const& value)
{
    return sent_as<To>(value).is_error() && janus::decode<To>(*janus::encode(value)).is_none();
}

template <class T> bool is_not_encoded(T const& value)
{
    two_nodes::Pair nodes;
    janus::detail::ValueWriter writer(nodes.a);
    writer.write("#1", value);
    return writer.failed() && janus::encode(value).is_none() &&
           janus::detail::encode_key(value).is_none();
}

// Janus generates this for `struct Login { token: i64 = required(), port: i64 = 80 }`.
struct Login {
    static std::int64_t required() { janus::panic("", "a token is required"); }
    std::int64_t token = janus::field_default(required);
    std::int64_t port = 80;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        janus::offer_default<required>(archive);
        archive& boost::serialization::make_nvp("token", token);
        archive& boost::serialization::make_nvp("port", port);
    }
};

template <bool has_token> struct OtherLogin {
    std::int64_t number = 7;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp(has_token ? "token" : "port", number);
    }
};

// A record that is written in C++.
template <class Member> struct Holder {
    Member member{};
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("member", member);
    }
};

// A record that is written in C++, with a member that is neither stored nor sent.
template <class Member> struct WithUnvisited {
    std::int64_t port = 0;
    Member unvisited{};
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("port", port);
    }
};

// A sum that is written in C++, whose first case has no defaults.
template <class Other> struct Either {
    enum class Case : std::uint8_t { First, Second };
    janus::Variant<OtherLogin<true>, Other> value;
};

// A struct whose field `login` has a default of literals, which `serialize` does not offer.
struct Request {
    Login login{0, 81};
    std::int64_t port = janus::field_default(Login::required);
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("login", login);
        janus::offer_default<Login::required>(archive);
        archive& boost::serialization::make_nvp("port", port);
    }
};

// A struct with a field that is boxed, as one is that makes a type recursive.
struct Chain {
    janus::Box<Login> link = janus::Box<Login>::of_default();
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("link", link);
    }
};

} // namespace

} // namespace two_versions

template <> struct janus::type_info<two_versions::Chain> {
    static constexpr std::string_view name = "accounts.Chain";
    static constexpr bool may_skip_defaults = true;
};

template <> struct janus::type_info<two_versions::Login> {
    static constexpr std::string_view name = "accounts.Login";
    static constexpr bool is_plain = true;
    static constexpr bool may_skip_defaults = true;
    static constexpr std::string_view defaults[]{"token", "port"};
};

template <class Other> struct janus::type_info<two_versions::Either<Other>> {
    static constexpr std::string_view name = "Either";
    static constexpr std::array<std::string_view, 2> cases{"First", "Second"};
};

template <> struct janus::type_info<two_versions::Request> {
    static constexpr std::string_view name = "accounts.Request";
    static constexpr bool is_plain = true;
    static constexpr bool may_skip_defaults = true;
    static constexpr std::string_view defaults[]{"login", "port"};
};

namespace two_versions {

namespace {

// The form that `OldAction` takes when a later version gives one of its cases a field.
struct ActionWithFields {
    struct Refund {
        std::int64_t amount = 0;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("amount", amount);
        }
    };
    enum class Case : std::uint8_t { Refund };
    janus::Variant<Refund> value;
};

} // namespace

} // namespace two_versions

template <> struct janus::type_info<two_versions::ActionWithFields> {
    static constexpr std::string_view name = "bank.Action";
    static constexpr std::array<std::string_view, 1> cases{"Refund"};
};

namespace two_versions {

TEST_CASE("an enum keeps its meaning when cases are inserted or renamed")
{
    CHECK(becomes(NewAction::GiveBack, OldAction::Refund));
    CHECK(becomes(OldAction::Refund, NewAction::GiveBack));
    CHECK(becomes(janus::Option<OldAction>(OldAction::Close),
                  janus::Option<NewAction>(NewAction::Close)));
    janus::Set<OldAction> old_set;
    old_set.insert(OldAction::Close);
    janus::Set<NewAction> new_set;
    new_set.insert(NewAction::Close);
    CHECK(becomes(old_set, new_set));
    CHECK(becomes(janus::HashMap<NewAction, bool>{{NewAction::GiveBack, true}},
                  janus::HashMap<OldAction, bool>{{OldAction::Refund, true}}));
    CHECK(is_refused_as<OldAction>(NewAction::Hold));
    CHECK(is_not_encoded(static_cast<OldAction>(-5)));
}

TEST_CASE("a default that panics is needed only if its field is absent")
{
    using Logins = janus::List<Login>;
    janus::List<OtherLogin<true>> const with_token{OtherLogin<true>{}};
    for (Logins const& read : {sent_as<Logins>(with_token).unwrap(),
                               janus::decode<Logins>(*janus::encode(with_token)).unwrap()}) {
        CHECK(read[0].token == 7);
        CHECK(read[0].port == 80);
    }
    janus::List<OtherLogin<false>> const without_token{OtherLogin<false>{}};
    CHECK_THROWS_AS(sent_as<Logins>(without_token), janus::Panic);
    CHECK_THROWS_AS(janus::decode<Logins>(*janus::encode(without_token)), janus::Panic);
}

TEST_CASE("a default that panics is needed if the box around it is absent")
{
    using Chains = janus::List<Chain>;
    janus::List<OtherLogin<false>> const without_link{OtherLogin<false>{}};
    CHECK_THROWS_AS(janus::decode<Chains>(*janus::encode(without_link)), janus::Panic);
    Chains const chains{Chain{Login{7, 80}}};
    CHECK(janus::decode<Chains>(*janus::encode(chains)).unwrap()[0].link->token == 7);
}

TEST_CASE("the runtime's own types do not make a value need its defaults")
{
    auto const beside = [](auto login) {
        std::tuple const values{login, janus::AskError{}, janus::ExitReason{}, janus::Duration{},
                                janus::range(1, 2)};
        return janus::List<std::remove_const_t<decltype(values)>>{values};
    };
    auto const written = beside(OtherLogin<true>{});
    CHECK(sent_as<decltype(beside(Login{0, 0}))>(written).is_ok());
}

TEST_CASE("no decoder leaves out a default inside a record that is written in C++")
{
    auto const is_refused = []<class To>(std::type_identity<To>, auto const& value) {
        janus::List<std::remove_cvref_t<decltype(value)>> const list{value};
        CHECK_THROWS_AS(sent_as<janus::List<To>>(list), janus::Panic);
        CHECK_THROWS_AS(janus::decode<janus::List<To>>(*janus::encode(list)), janus::Panic);
    };
    OtherLogin<false> const port;
    using Unvisited = WithUnvisited<Login>;
    is_refused(std::type_identity<Unvisited>{}, port);
    is_refused(std::type_identity<std::tuple<Unvisited>>{}, std::tuple{port});
    is_refused(std::type_identity<std::array<Unvisited, 1>>{}, std::array{port});
    is_refused(std::type_identity<Either<Unvisited>>{}, Either<OtherLogin<false>>{port});
    is_refused(std::type_identity<Holder<Login>>{}, port);

    janus::List<Holder<janus::List<OtherLogin<true>>>> const logins{{{OtherLogin<true>{}}}};
    CHECK(sent_as<janus::List<Holder<janus::List<Login>>>>(logins).unwrap()[0].member[0].token ==
          7);
}

TEST_CASE("a declared default replaces the defaults inside an absent field")
{
    using Requests = janus::List<Request>;
    janus::List<OtherLogin<false>> const older{OtherLogin<false>{}};
    CHECK(sent_as<Requests>(older).unwrap()[0].login.port == 81);
    CHECK(janus::decode<Requests>(*janus::encode(older)).unwrap()[0].login.port == 81);
}

TEST_CASE("flags keep their meaning when a flag is inserted")
{
    CHECK(becomes(OldRights{}, NewRights{}));
    CHECK(becomes(OldRights::Read, NewRights::Read));
    CHECK(becomes(janus::flags_or(NewRights::Read, NewRights::Write),
                  janus::flags_or(OldRights::Read, OldRights::Write)));
    CHECK(becomes(NewRights::All, NewRights::All)); // the bit 8 has no name
    CHECK(is_refused_as<OldRights>(NewRights::List));
    CHECK(is_not_encoded(static_cast<NewRights>(16)));
}

TEST_CASE("a stored enum may be a number, but an enum in a message may not")
{
    using janus::List;
    CHECK(janus::decode<List<OldAction>>(*janus::encode(List<std::int32_t>{2, 1})).unwrap() ==
          List<OldAction>{OldAction::Close, OldAction::Refund});
    CHECK(sent_as<OldAction>(std::int32_t{1}).error() == janus::String("has a different type"));
}

TEST_CASE("the key of a grain encodes enums as it always has")
{
    using janus::List;
    using janus::Option;
    std::tuple const key{OldAction::Refund, List<OldAction>{OldAction::Close},
                         Option<OldRights>(OldRights::Write)};
    std::tuple const numbers{1, List<int>{2}, Option<int>(2)};
    CHECK(janus::detail::encode_key(key) == janus::encode(numbers));
}

TEST_CASE("a stored enum keeps the fields that a later version has given its case")
{
    std::string const stored = *janus::encode(ActionWithFields{ActionWithFields::Refund{5}});
    janus::StateReader reader{std::string_view(stored)};
    OldAction action{};
    reader.read_field(1, action);
    CHECK(action == OldAction::Refund);
    janus::StateWriter writer;
    writer.write_field(1, action);
    CHECK(janus::detail::with_unknown_fields(writer.bytes(), reader.take_unknown()) == stored);
}

TEST_CASE("a field may be missing from a message only if it has a default")
{
    using Old = LedgerMsg<1>;
    using New = LedgerMsg<2>;
    CHECK(janus::as<New::Do>(*sent_as<New>(Old{Old::Do{{}, {}, 0, {}}})).fee == 7);
    janus::String const missing("`fee` is missing and has no default");
    CHECK(sent_as<New>(Old{Old::Limit{}}).error() == missing);
    CHECK(sent_as<Old>(New{New::Limit{}}).is_ok());
    CHECK(sent_as<std::tuple<int, int>>(std::tuple{1}).is_error());
}

TEST_CASE("a renamed message type is found by either version")
{
    using namespace janus::detail;
    janus::WireMessage const& old_type = janus::type_info<LedgerMsg<1>>::wire;
    janus::WireMessage const& new_type = janus::type_info<LedgerMsg<2>>::wire;
    ProgramTypes const old_program{{}, {&old_type}};
    ProgramTypes const new_program{{}, {&new_type}};
    CHECK(find_message_type(wire_names_of(new_type).view(), 1, &old_program) == &old_type);
    CHECK(find_message_type(wire_names_of(old_type).view(), 1, &new_program) == &new_type);
    CHECK(find_message_type("accounts.LedgerMsg", 1, &old_program) == nullptr);
    CHECK(find_message_type("bank.LedgerMsg[i64]", 1, &new_program) == nullptr);
}

} // namespace two_versions
