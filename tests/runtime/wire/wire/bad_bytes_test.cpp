#include <catch2.hpp>

#include <variant>

#include <janus/detail/codec/codec_format.hpp>

#include "sample_messages.hpp"
#include "two_nodes.hpp"
#include "two_versions.hpp"
#include "wire/type_registry.hpp"
#include "wire/value_codec.hpp"

using janus::String;
using two_nodes::Caller;
using two_nodes::Pair;
using wire_sample::PortMsg;

namespace {

using janus::detail::Envelope;

// The messages of the same protocol in the next version of the program.
struct NextMsg {
    struct Count {
        janus::String unit = janus::String("new");
        std::int64_t by = 1;
        janus::Reply<std::int64_t> reply;
        janus::Reply<void> also;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("unit", unit);
            archive& boost::serialization::make_nvp("by", by);
            archive& boost::serialization::make_nvp("reply", reply);
            archive& boost::serialization::make_nvp("also", also);
        }
    };
    struct Reset {
        janus::Reply<void> reply;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("reply", reply);
        }
    };
    enum class Case : std::uint8_t { Count, Reset };
    std::variant<Count, Reset> value = Count{};
};

} // namespace

template <> struct janus::type_info<NextMsg> {
    static constexpr std::string_view name = "wire_sample.PortMsg";
    static constexpr std::array<std::string_view, 2> cases{"Count", "Reset"};
    static constexpr std::string_view defaults[]{"Count.unit", "Count.also"};
    static janus::WireMessage const wire;
};

janus::WireMessage const janus::type_info<NextMsg>::wire = janus::wire_message<NextMsg>(2);

namespace {

janus::WireMessage const& old_type = janus::type_info<PortMsg>::wire;
janus::WireMessage const& next_type = janus::type_info<NextMsg>::wire;

void drop(Envelope* envelope)
{
    if (envelope != nullptr) {
        std::uintptr_t const slot = envelope->slot;
        envelope->operations->destroy(envelope->payload());
        janus::detail::free_envelope(envelope);
        if (janus::detail::wants_acknowledgement(slot)) {
            janus::detail::drop_sender(*janus::detail::request_slot(slot));
        } else if (slot != 0) {
            janus::detail::drop_owner(*janus::detail::request_slot(slot));
        }
    }
}

} // namespace

TEST_CASE("another version of a message keeps what both know")
{
    Pair nodes;
    Caller<std::int64_t> caller;
    Caller<void> unknown;
    std::string const newer = nodes.a.send(janus::detail::make_envelope<NextMsg>(
        NextMsg::Count{String("m"), 4, caller.reply(), unknown.reply()}));
    Envelope* const received = nodes.b.receive(newer, old_type);
    INFO(nodes.a.reason << nodes.b.reason);
    REQUIRE(received != nullptr);
    auto old = janus::detail::open_envelope<PortMsg>(received);
    auto& count = janus::as<PortMsg::Count>(old);
    CHECK(count.by == 4);
    CHECK(unknown.error() == String("NoReply")); // the older program does not know this field
    std::string const older = nodes.b.send(janus::detail::make_envelope<PortMsg>(std::move(count)));
    auto next = janus::detail::open_envelope<NextMsg>(nodes.a.receive(older, next_type));
    CHECK(janus::as<NextMsg::Count>(next).unit == String("new"));
    janus::as<NextMsg::Count>(next).reply.send(5);
    CHECK(caller.take().unwrap() == 5);
}

TEST_CASE("a case that the other node does not know is unhandled there")
{
    Pair nodes;
    Caller<void> caller;
    std::string const bytes =
        nodes.a.send(janus::detail::make_envelope<NextMsg>(NextMsg::Reset{caller.reply()}));
    CHECK(nodes.b.receive(bytes, old_type) == nullptr);
    CHECK(nodes.b.reason == "is a case that the program does not know");
    CHECK(caller.error() == String("Unhandled"));
}

TEST_CASE("types are found by name and revision, and a message of an unknown one is answered")
{
    using janus::detail::find_message_type;
    CHECK(find_message_type("wire_sample.PortMsg", 1) == &old_type);
    CHECK(find_message_type("wire_sample.PortMsg", 2) == &next_type);
    CHECK(find_message_type("wire_sample.PortMsg", 3) == nullptr);
    CHECK(find_message_type("nobody.Msg", 1) == nullptr);

    Pair nodes;
    Caller<void> caller;
    std::string const bytes =
        nodes.a.send(janus::detail::make_envelope<NextMsg>(NextMsg::Reset{caller.reply()}));
    janus::detail::refuse_message(bytes, janus::AskError{janus::AskError::Unhandled{}}, nodes.b);
    CHECK(caller.error() == String("Unhandled"));
}

TEST_CASE("the list of types tells versions apart")
{
    auto const list = janus::detail::message_type_list();
    auto const port = std::find_if(list.begin(), list.end(), [](auto const& entry) {
        return std::get<0>(entry).view() == "wire_sample.PortMsg";
    });
    REQUIRE(port != list.end());
    CHECK(std::get<1>(port[0]) == 1);
    CHECK(std::get<1>(port[1]) == 2);
    CHECK(std::get<2>(port[0]) != std::get<2>(port[1]));
    CHECK(janus::detail::message_type_digest() != 0);
}

TEST_CASE("bytes changed at any place do no harm, and every caller is answered once")
{
    Pair nodes;
    nodes.a.other = nullptr; // replies are counted but not delivered
    nodes.b.other = nullptr;
    Caller<String> caller;
    Caller<janus::Reply<String>> nested;
    janus::Reply<String> const one = caller.reply();
    PortMsg::Answer sent{{one, one}, one, nested.reply()};
    std::string const right = nodes.a.send(janus::detail::make_envelope<PortMsg>(std::move(sent)));
    for (std::size_t at = 0; at < right.size(); ++at) {
        for (int const change : {0, 1, 2, 7, 8, 0x7F, 0x80, 0xFF}) {
            std::string wrong = right;
            wrong[at] = static_cast<char>(wrong[at] ^ change);
            nodes.b.answered.clear();
            drop(nodes.b.receive(wrong, old_type));
            for (auto const& [call, times] : nodes.b.answered) {
                CHECK(times == 1);
            }
            drop(nodes.b.receive(std::string_view(wrong).substr(0, at), old_type));
        }
    }
}

TEST_CASE("a reply cannot be taken for one of another type")
{
    Pair nodes;
    Caller<String> caller;
    Caller<janus::Reply<String>> nested;
    PortMsg::Answer sent{{caller.reply()}, janus::none, nested.reply()};
    std::string bytes = nodes.a.send(janus::detail::make_envelope<PortMsg>(std::move(sent)));
    // Make `nested` refer to the first call instead of the second.
    std::string field;
    janus::detail::append_varint(field, std::uint64_t{janus::detail::field_tag("nested")} << 3);
    std::size_t const at = bytes.find(field) + field.size();
    REQUIRE(bytes[at] == 2);
    bytes[at] = 1;
    CHECK(nodes.b.receive(bytes, old_type) == nullptr);
    CHECK(nodes.b.reason == "`nested` is a reply to an unknown call");
}

TEST_CASE("the protocols in a value are identified by name, not by position")
{
    Pair nodes;
    using Other = two_versions::LedgerMsg<1>;
    janus::detail::ValueWriter writer(nodes.a);
    writer.write("either", janus::OneOf<Other, PortMsg>{PortMsg{PortMsg::Count{4, {}}}});
    std::string const bytes = writer.take_bytes();
    janus::detail::ValueReader reader(bytes, nodes.b);
    janus::OneOf<PortMsg, Other> read;
    reader.read("either", read);
    REQUIRE(reader.reason().empty());
    CHECK(janus::as<PortMsg::Count>(janus::as<PortMsg>(read)).by == 4);
}

TEST_CASE("bytes that nest without end do not exhaust the stack")
{
    using namespace janus::detail;
    std::string chain;
    for (int level = 0; level < 3'000; ++level) {
        std::string outer;
        append_varint(outer, std::uint64_t{field_tag("value")} << 3 | 6);
        append_varint(outer, 0);
        append_varint(outer, std::uint64_t{field_tag("next")} << 3 | 2);
        append_counted(outer, chain);
        chain = std::move(outer);
    }
    Pair nodes;
    ValueReader reader(chain, nodes.a);
    sample::Chain read;
    reader.read("next", read);
    CHECK(reader.reason() == "`next` nests deeper than 1,024 levels");
}

TEST_CASE("a few bytes cannot ask for much memory")
{
    // A list of four million nulls, each of which would be a value of 200 bytes.
    using Big = janus::Option<wire_sample::Cargo>;
    Pair nodes;
    std::string list;
    std::size_t const count = std::size_t{4} << 20;
    janus::detail::append_varint(list, std::uint64_t{count} << 3 | 7);
    list.append(count, '\x04');
    std::string bytes;
    janus::detail::append_varint(bytes, 1 << 3 | 2);
    janus::detail::append_varint(bytes, list.size());
    bytes += list;
    janus::detail::ValueReader reader(bytes, nodes.a);
    janus::List<Big> read;
    reader.read("#1", read);
    CHECK(reader.failed());
    CHECK(reader.reason() == "needs too much memory for its size");
}
