#pragma once
// Messages for the tests of the wire format, written in the style that janusc generates.

#include <janus/actor.hpp>
#include <janus/detail/wire/wire_message.hpp>

#include "../../values/values/sample_types.hpp"
#include "two_versions.hpp"

namespace wire_sample {

// Has a field of every kind of type that a message can carry.
struct Cargo {
    std::int8_t small = 0;
    std::uint64_t large = 0;
    janus::i128 wide = 0;
    double ratio = 0;
    float half = 0;
    bool flag = false;
    char32_t letter = 0;
    janus::String text = janus::String("a default");
    janus::Bytes raw;
    janus::List<janus::String> list = {janus::String("one"), janus::String("two")};
    janus::HashMap<janus::String, janus::List<std::int64_t>> map;
    janus::Set<std::tuple<std::int32_t, bool>> set;
    janus::Deque<janus::Option<janus::Option<std::int64_t>>> deque;
    janus::SortedMap<std::int64_t, janus::String> sorted;
    janus::PriorityQueue<std::int64_t> queue;
    std::array<std::uint16_t, 3> array{};
    janus::Option<sample::Point> point = sample::Point{1, 2};
    janus::List<sample::Shape> shapes;
    sample::Level level = sample::Level::Low;
    two_versions::NewRights rights = two_versions::NewRights::Read;
    janus::Result<janus::String, janus::Error> result;
    janus::Timestamp at;
    janus::Duration time;
    janus::Unique<janus::String, struct IdTag> id;
    sample::Chain chain;
    janus::Unit unit;

    friend bool operator==(Cargo const&, Cargo const&) = default;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        using boost::serialization::make_nvp;
        archive& make_nvp("small", small) & make_nvp("large", large) & make_nvp("wide", wide);
        archive& make_nvp("ratio", ratio) & make_nvp("half", half) & make_nvp("flag", flag);
        archive& make_nvp("letter", letter) & make_nvp("text", text) & make_nvp("raw", raw);
        archive& make_nvp("list", list) & make_nvp("map", map) & make_nvp("set", set);
        archive& make_nvp("deque", deque) & make_nvp("array", array) & make_nvp("point", point);
        archive& make_nvp("sorted", sorted) & make_nvp("queue", queue);
        archive& make_nvp("shapes", shapes) & make_nvp("level", level) & make_nvp("rights", rights);
        archive& make_nvp("result", result) & make_nvp("at", at) & make_nvp("time", time);
        archive& make_nvp("id", id) & make_nvp("chain", chain) & make_nvp("unit", unit);
    }
};

struct PortMsg {
    struct Load {
        Cargo cargo;
        janus::AskError failure;
        janus::ExitReason reason;
        janus::Pid pid;
        friend bool operator==(Load const&, Load const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("cargo", cargo);
            archive& boost::serialization::make_nvp("failure", failure);
            archive& boost::serialization::make_nvp("reason", reason);
            archive& boost::serialization::make_nvp("pid", pid);
        }
    };
    struct Count {
        std::int64_t by = 1;
        janus::Reply<std::int64_t> reply;
        friend bool operator==(Count const&, Count const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("by", by);
            archive& boost::serialization::make_nvp("reply", reply);
        }
    };
    struct Meet {
        janus::ActorRef<PortMsg> one;
        janus::List<janus::ActorRef<PortMsg>> others;
        friend bool operator==(Meet const&, Meet const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("one", one);
            archive& boost::serialization::make_nvp("others", others);
        }
    };
    struct Answer {
        janus::List<janus::Reply<janus::String>> all;
        janus::Option<janus::Reply<janus::String>> maybe;
        // The reply to this field is itself a `Reply`.
        janus::Reply<janus::Reply<janus::String>> nested;
        friend bool operator==(Answer const&, Answer const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("all", all);
            archive& boost::serialization::make_nvp("maybe", maybe);
            archive& boost::serialization::make_nvp("nested", nested);
        }
    };
    struct Work {
        janus::Function<std::int64_t(std::int64_t)> task;
        janus::Reply<std::int64_t> reply;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& janus::local_field(task);
            archive& boost::serialization::make_nvp("reply", reply);
        }
    };
    enum class Case : std::uint8_t { Load, Count, Meet, Answer, Work };
    janus::Variant<Load, Count, Meet, Answer, Work> value;
};

} // namespace wire_sample

template <> struct janus::type_info<wire_sample::Cargo> {
    static constexpr std::string_view name = "wire_sample.Cargo";
};
template <> struct janus::type_info<wire_sample::PortMsg> {
    static constexpr std::string_view name = "wire_sample.PortMsg";
    static constexpr std::array<std::string_view, 5> cases{"Load", "Count", "Meet", "Answer",
                                                           "Work"};
    static janus::WireMessage const wire;
};
template <> struct janus::reply_field<wire_sample::PortMsg::Count> {
    static constexpr auto pointer = &wire_sample::PortMsg::Count::reply;
};
