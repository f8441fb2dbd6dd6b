#pragma once
// A grain whose call takes a value of every kind of type, and a generator of JSON for that value.

#include <random>

#include <fmt/format.h>

#include <janus/api.hpp>
#include <janus/core.hpp>
#include <janus/detail/wire/wire_message.hpp>
#include <janus/grain.hpp>

namespace api_test {

struct Login {
    janus::String user = {};
    janus::HashMap<janus::String, std::int64_t> pins = {};

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("user", user);
        archive& janus::secret_field("pins", pins);
    }
};

/// Has the tag "kind" in JSON.
struct Notice {
    struct Opened {
        template <class Archive> void serialize(Archive&, unsigned) {}
    };
    struct Signed {
        Login login;

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("0", login);
        }
    };
    enum class Case : std::uint8_t { Opened, Signed };

    janus::Variant<Opened, Signed> value;
};

/// `{}` stands for 8 kB.
struct Sheet {
    static inline int constructions = 0;

    std::array<std::int64_t, 1'000> cells = (++constructions, std::array<std::int64_t, 1'000>{});

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("cells", cells);
    }
};

/// In JSON, each level quotes the text of the next one.
struct NestedKeys {
    using janus_recursive = void;

    janus::HashMap<NestedKeys, bool> keys = {};

    friend bool operator==(NestedKeys const& a, NestedKeys const& b) { return a.keys == b.keys; }
    friend std::int64_t janus_hash(NestedKeys const& value) { return value.keys.len(); }
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("keys", keys);
    }
};

/// Every field may be missing.
struct Sample {
    using janus_recursive = void;
    template <class T> using Option = janus::Option<T>;

    Option<std::int64_t> integer;
    Option<std::tuple<std::uint64_t, float>> pair;
    Option<janus::Duration> duration;
    Option<janus::Timestamp> time;
    Option<char32_t> letter;
    Option<janus::String> text;
    Option<janus::JsonValue> json;
    Option<janus::Set<double>> floats;
    Option<janus::HashMap<std::int64_t, janus::String>> by_integer;
    Option<janus::HashMap<double, bool>> by_float;
    Option<janus::SortedMap<double, janus::Duration>> sorted;
    Option<janus::Deque<janus::NetFraming>> framings;
    Option<Notice> notice;
    Option<janus::List<Sheet>> sheets;
    Option<NestedKeys> nested;
    Option<janus::List<Sample>> parts;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("integer", integer);
        archive& boost::serialization::make_nvp("pair", pair);
        archive& boost::serialization::make_nvp("duration", duration);
        archive& boost::serialization::make_nvp("time", time);
        archive& boost::serialization::make_nvp("letter", letter);
        archive& boost::serialization::make_nvp("text", text);
        archive& boost::serialization::make_nvp("json", json);
        archive& boost::serialization::make_nvp("floats", floats);
        archive& boost::serialization::make_nvp("by_integer", by_integer);
        archive& boost::serialization::make_nvp("by_float", by_float);
        archive& boost::serialization::make_nvp("sorted", sorted);
        archive& boost::serialization::make_nvp("framings", framings);
        archive& boost::serialization::make_nvp("notice", notice);
        archive& boost::serialization::make_nvp("sheets", sheets);
        archive& boost::serialization::make_nvp("nested", nested);
        archive& boost::serialization::make_nvp("parts", parts);
    }
};

struct ShelfMsg {
    struct Put {
        Sample item;

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("item", item);
        }
    };
    enum class Case : std::uint8_t { Put };

    janus::Variant<Put> value;
};

struct Shelf {
    explicit Shelf(std::int64_t) {}

    janus::Behaviour run(janus::Mailbox<ShelfMsg>&) { co_return; }
    bool on_authorize(janus::Caller const&, ShelfMsg const&) const { return true; }
};

} // namespace api_test

template <> struct janus::type_info<api_test::Login> {
    static constexpr std::string_view name = "api_test.Login";
    static constexpr std::array<std::string_view, 1> defaults{"pins"};
};
template <> struct janus::type_info<api_test::Notice> {
    static constexpr std::string_view name = "api_test.Notice";
    static constexpr std::string_view json_tag = "kind";
    static constexpr std::array<std::string_view, 2> cases{"Opened", "Signed"};
};
template <> struct janus::type_info<api_test::Sheet> {
    static constexpr std::string_view name = "api_test.Sheet";
    static constexpr std::array<std::string_view, 1> defaults{"cells"};
};
template <> struct janus::type_info<api_test::NestedKeys> {
    static constexpr std::string_view name = "api_test.NestedKeys";
};
template <> struct janus::type_info<api_test::Sample> {
    static constexpr std::string_view name = "api_test.Sample";
};
template <> struct janus::type_info<api_test::ShelfMsg> {
    static constexpr std::string_view name = "api_test.ShelfMsg";
    static constexpr std::array<std::string_view, 1> cases{"Put"};
    static inline WireMessage const wire = wire_message<api_test::ShelfMsg>();
};
template <> struct janus::actor_traits<api_test::Shelf> {
    using message = api_test::ShelfMsg;
    using key = std::tuple<std::int64_t>;
    static constexpr std::string_view name = "api_test.Shelf";
    static constexpr std::string_view api_name = "Shelf";
    static constexpr std::array<std::string_view, 1> exposed_calls{"ShelfMsg.Put"};
};

namespace api_test {

/// Writes the JSON of a `Sample`, whose scalars are often at or just beyond a limit.
class SampleTexts {
public:
    std::string next()
    {
        switch (random_() % 14) {
        case 0:
            return fmt::format(R"({{"integer":{}}})", number());
        case 1:
            return fmt::format(R"({{"pair":[{},{}]}})", number(), number());
        case 2:
            return fmt::format(R"({{"duration":{}}})", number());
        case 3:
            return fmt::format(R"({{"time":{}}})", number());
        case 4:
            return fmt::format(R"({{"letter":"{}"}})", piece());
        case 5:
            return fmt::format(R"({{"text":"{}{}"}})", piece(), piece());
        case 6:
            return fmt::format(R"({{"json":{{"{}":[{}],"a":0}}}})", piece(), number());
        case 7:
            return fmt::format(R"({{"floats":[{0},{1},{0}]}})", number(), number());
        case 8:
            return fmt::format(R"({{"by_integer":{{"{}":"a","{}":"b"}}}})", digits(), digits());
        case 9:
            return fmt::format(R"({{"by_float":{{"{0}":true,"\"{0}\"":false}}}})",
                               pick({"NaN", "Infinity"}));
        case 10:
            return fmt::format(R"({{"sorted":{{"{}":{},"NaN":1}}}})", digits(), number());
        case 11:
            return fmt::format(R"({{"framings":["raw",{{"length":{}}}]}})", number());
        case 12:
            return nested(next(), random_() % 32);
        default:
            return fmt::format(R"({{"parts":[{},{}]}})", next(), next());
        }
    }

    static std::string nested(std::string text, std::size_t times)
    {
        for (std::size_t i = 0; i < times; ++i) {
            text = fmt::format(R"({{"parts":[{}]}})", text);
        }
        return text;
    }

private:
    std::string pick(std::initializer_list<char const*> choices)
    {
        return choices.begin()[random_() % choices.size()];
    }
    std::string digits()
    {
        return pick({"0",
                     "-0",
                     "1",
                     "0.5",
                     "0.000001",
                     "999999999.999999",
                     "1000000000.000001",
                     "8796093022207.001",
                     "8796093022208.001",
                     "9007199254740991",
                     "9007199254740992",
                     "-9007199254740992",
                     "-9223372036854775808",
                     "18446744073709551615",
                     "1e20",
                     "1e21",
                     "3.5e38",
                     "1e999",
                     "5e-324",
                     "NaN"});
    }
    std::string number() { return random_() % 2 == 0 ? digits() : '"' + digits() + '"'; }
    std::string piece()
    {
        return pick({"a", "é", "\\u0000", "\\ud83d\\ude00", "\\ud83d", "\\ude00", "\xC3", "\\\"",
                     "\xED\xA0\x80", "\xF4\x90\x80\x80"});
    }

    std::mt19937 random_{1};
};

} // namespace api_test
