#include <catch2.hpp>

#include <limits>

#include <janus/codec.hpp>

#include "sample_messages.hpp"
#include "two_nodes.hpp"
#include "wire/references.hpp"
#include "wire/type_registry.hpp"
#include "wire/value_codec.hpp"

using janus::AskError;
using janus::String;
using two_nodes::Caller;
using two_nodes::Pair;
using wire_sample::Cargo;
using wire_sample::PortMsg;

namespace {

using janus::detail::Envelope;

janus::WireMessage const& port_type = janus::type_info<PortMsg>::wire;

template <class Case> Envelope* packed(Case content)
{
    return janus::detail::make_envelope<PortMsg>(std::move(content));
}

// Takes the message out and frees the envelope.
template <class Case> Case unpacked(Envelope* envelope)
{
    REQUIRE(envelope != nullptr);
    PortMsg message = janus::detail::open_envelope<PortMsg>(envelope);
    REQUIRE(janus::get_if<Case>(&message.value) != nullptr);
    return std::move(janus::as<Case>(message));
}

Cargo full_cargo()
{
    Cargo cargo;
    cargo.small = -128;
    cargo.large = std::numeric_limits<std::uint64_t>::max();
    cargo.wide = -(janus::i128{1} << 100);
    cargo.ratio = -0.1;
    cargo.half = 1.5F;
    cargo.flag = true;
    cargo.letter = U'ß';
    cargo.text = String(std::string(300, 'x'));
    cargo.raw = janus::Bytes(std::string_view("\0\xFF", 2));
    cargo.list = {String("a")};
    cargo.map.set(String("k"), {1, -2, 3});
    cargo.set.insert({4, true});
    cargo.deque.push_back(janus::none);
    cargo.deque.push_back(janus::Option<std::int64_t>());
    cargo.deque.push_back(janus::Option<std::int64_t>(7));
    cargo.sorted = {{2, String("b")}, {1, String("a")}};
    cargo.queue = {1, 3, 1};
    cargo.array = {1, 2, 65535};
    cargo.point = janus::none;
    cargo.shapes = {{sample::Shape::Rect{3, String("r")}}, {sample::Shape::Empty{}}};
    cargo.level = sample::Level::High;
    cargo.result = janus::Error("bad_day", String("rain"));
    cargo.at = janus::Timestamp::from_microseconds(-5);
    cargo.time = janus::seconds(3);
    cargo.id = janus::Unique<String, struct wire_sample::IdTag>(String("id"));
    cargo.chain = {1, janus::Box<sample::Chain>(sample::Chain{2, {}})};
    return cargo;
}

} // namespace

TEST_CASE("every kind of value crosses to another node")
{
    Pair nodes;
    PortMsg::Load const sent{full_cargo(), AskError{AskError::Restarting{20}},
                             janus::ExitReason{janus::ExitReason::panic{String("P001")}},
                             janus::Pid{17, 3}};
    std::string const bytes = nodes.a.send(packed(sent));
    auto const got = unpacked<PortMsg::Load>(nodes.b.receive(bytes, port_type));
    CHECK(got == sent);
    CHECK(got.cargo.result.error().text() == String("rain"));
}

TEST_CASE("messages and stored states have one encoding")
{
    Pair nodes;
    for (Cargo const& cargo : {Cargo{}, full_cargo()}) {
        janus::detail::ValueWriter writer(nodes.a);
        writer.write("#1", cargo);
        CHECK(writer.take_bytes() == janus::encode(cargo).unwrap());
    }
}

TEST_CASE("a reference is remote on another node and local again when it returns")
{
    Pair nodes;
    janus::detail::Cell cell;
    janus::ActorRef<PortMsg> const local({&cell, 1, 5});
    std::string bytes = nodes.a.send(packed(PortMsg::Meet{local, {local, {}}}));
    auto const abroad = unpacked<PortMsg::Meet>(nodes.b.receive(bytes, port_type));
    CHECK(abroad.one.address().cell == &nodes.b.gate);
    CHECK(abroad.one.id() == janus::Pid{5});
    CHECK(abroad.others.at(1).address().cell == nullptr);
    bytes = nodes.b.send(packed(abroad));
    auto const home = unpacked<PortMsg::Meet>(nodes.a.receive(bytes, port_type));
    CHECK(home == PortMsg::Meet{local, {local, {}}});
}

TEST_CASE("a Reply crosses two nodes, and its value finds the way back")
{
    Pair nodes;
    Caller<std::int64_t> caller;
    std::string bytes = nodes.a.send(packed(PortMsg::Count{4, caller.reply()}));
    auto once = unpacked<PortMsg::Count>(nodes.b.receive(bytes, port_type));
    bytes = nodes.b.send(packed(std::move(once)));
    auto twice = unpacked<PortMsg::Count>(nodes.a.receive(bytes, port_type));
    CHECK_FALSE(caller.has_reply());
    twice.reply.send(twice.by * 2);
    CHECK(caller.take().unwrap() == 8);
    CHECK(nodes.a.calls.empty());
    CHECK(nodes.b.calls.empty());
}

TEST_CASE("dropping a Reply from another node yields NoReply")
{
    Pair nodes;
    Caller<std::int64_t> caller;
    std::string const bytes = nodes.a.send(packed(PortMsg::Count{4, caller.reply()}));
    {
        auto const got = unpacked<PortMsg::Count>(nodes.b.receive(bytes, port_type));
        janus::Reply<std::int64_t> const copy = got.reply;
        CHECK_FALSE(caller.has_reply());
    }
    CHECK(caller.error() == String("NoReply"));
}

TEST_CASE("the callers of a lost node get an error")
{
    Pair nodes;
    Caller<std::int64_t> caller;
    std::string const bytes = nodes.a.send(packed(PortMsg::Count{4, caller.reply()}));
    auto late = unpacked<PortMsg::Count>(nodes.b.receive(bytes, port_type));
    nodes.a.lose_other();
    CHECK(caller.error() == String("NodeLost"));
    late.reply.send(1); // dropped, because the call has already failed
}

TEST_CASE("an error reply crosses to another node as an error")
{
    Pair nodes;
    Caller<std::int64_t> caller;
    std::string const bytes = nodes.a.send(packed(PortMsg::Count{4, caller.reply()}));
    unpacked<PortMsg::Count>(nodes.b.receive(bytes, port_type))
        .reply.fail(sample::CalcError{sample::CalcError::Other{3}});
    CHECK(caller.error() == String("Other"));
}

TEST_CASE("Reply values cross inside lists, options and other replies")
{
    Pair nodes;
    Caller<String> first;
    Caller<String> second;
    Caller<janus::Reply<String>> asks_back;
    janus::Reply<String> const one = first.reply();
    PortMsg::Answer sent{{one, second.reply(), one}, one, asks_back.reply()};
    std::string const bytes = nodes.a.send(packed(std::move(sent)));
    auto got = unpacked<PortMsg::Answer>(nodes.b.receive(bytes, port_type));
    CHECK(got.all.at(0) == got.all.at(2));
    CHECK(got.maybe == got.all.at(0));
    janus::Reply<String>(got.all.at(1)).send(String("2"));
    (*got.maybe).send(String("1"));
    CHECK(first.take().unwrap() == String("1"));
    CHECK(second.take().unwrap() == String("2"));

    Caller<String> inner;
    got.nested.send(inner.reply());
    asks_back.take().unwrap().send(String("3"));
    CHECK(inner.take().unwrap() == String("3"));
}

TEST_CASE("a request keeps its slot and its time on another node")
{
    Pair nodes;
    nodes.a.now = 1000;
    nodes.b.now = 50;
    Caller<std::int64_t> caller;
    caller.slot().deadline = 1300;
    caller.slot().owners.fetch_add(1);
    Envelope* envelope = packed(PortMsg::Count{4, caller.reply()});
    envelope->slot = reinterpret_cast<std::uintptr_t>(&caller.slot());
    envelope = nodes.b.receive(nodes.a.send(envelope), port_type);
    REQUIRE(envelope != nullptr);
    auto* const slot = janus::detail::request_slot(envelope->slot);
    REQUIRE(slot != nullptr);
    CHECK_FALSE(janus::detail::wants_acknowledgement(envelope->slot));
    CHECK(slot->deadline == 350);
    auto got = unpacked<PortMsg::Count>(envelope);
    CHECK(got.reply.reply_slot() == slot);
    got.reply.send(1);
    janus::detail::drop_owner(*slot);
    CHECK(caller.take().unwrap() == 1);
}

TEST_CASE("the acknowledgement of a message crosses")
{
    Pair nodes;
    Caller<void> caller;
    // This `Reply` keeps the call open until the envelope has been sent.
    janus::Reply<void> acknowledgement = caller.reply();
    Envelope* envelope = packed(PortMsg::Meet{});
    envelope->slot = reinterpret_cast<std::uintptr_t>(&caller.slot()) | 1;
    janus::detail::add_sender(caller.slot());
    envelope = nodes.b.receive(nodes.a.send(envelope), port_type);
    acknowledgement = {};
    REQUIRE(envelope != nullptr);
    REQUIRE(janus::detail::wants_acknowledgement(envelope->slot));
    auto taken = janus::Reply<void>::adopt(janus::detail::request_slot(envelope->slot));
    (void)unpacked<PortMsg::Meet>(envelope);
    CHECK_FALSE(caller.has_reply());
    taken.send();
    CHECK(caller.take().is_ok());
}

TEST_CASE("a message with a function stays on its node")
{
    Pair nodes;
    Caller<std::int64_t> caller;
    CHECK(nodes.a.send(packed(PortMsg::Work{[](std::int64_t x) { return x; }, caller.reply()}))
              .empty());
    CHECK(nodes.a.reason == "`a function` holds something that cannot leave its node");
    CHECK(caller.error() == String("NoReply"));
    CHECK(nodes.a.calls.empty());
}

TEST_CASE("the sender and the receiver agree on how deeply a message may nest")
{
    Pair nodes;
    PortMsg::Load load;
    auto const add_level = [&chain = load.cargo.chain] {
        chain = sample::Chain{1, janus::Box<sample::Chain>(chain)};
    };
    for (int i = 0; i < 1'015; ++i) {
        add_level();
    }
    int arrived = 0;
    for (std::string bytes; !(bytes = nodes.a.send(packed(load))).empty(); add_level()) {
        REQUIRE(unpacked<PortMsg::Load>(nodes.b.receive(bytes, port_type)).cargo.chain.next);
        ++arrived;
    }
    CHECK(arrived > 0);
    CHECK(nodes.a.reason == "`next` nests deeper than 1,024 levels");
}

TEST_CASE("a list that is much larger in memory than on the wire arrives")
{
    using Seats = janus::List<janus::Option<std::array<std::int64_t, 100>>>;
    Seats seats;
    for (int i = 0; i < 5'000; ++i) {
        seats.push(janus::none);
    }
    Pair nodes;
    janus::detail::ValueWriter writer(nodes.a);
    writer.write("seats", seats);
    writer.finish();
    std::string const bytes = writer.take_bytes();
    janus::detail::ValueReader reader(bytes, nodes.b);
    Seats read;
    reader.read("seats", read);
    CHECK(reader.reason() == "");
    CHECK(read.len() == 5'000);
}

TEST_CASE("a message that needs more than 2 GiB of memory is refused by its sender")
{
    // The rows share their elements, but a receiver would allocate each row.
    janus::List<janus::Option<std::array<std::int64_t, 8'192>>> row;
    for (int i = 0; i < 64; ++i) {
        row.push(janus::none);
    }
    janus::List<decltype(row)> rows;
    for (int i = 0; i < 520; ++i) {
        rows.push(row);
    }
    Pair nodes;
    janus::detail::ValueWriter writer(nodes.a);
    writer.write("rows", rows);
    writer.finish();
    CHECK(writer.reason() == "needs more than 2 GiB of memory");
}

TEST_CASE("a range travels, and a reply that cannot travel is reported")
{
    Pair nodes;
    janus::detail::ValueWriter writer(nodes.a);
    writer.write("pages", janus::Range<std::int64_t>(2, 5, false));
    std::string const bytes = writer.take_bytes();
    janus::detail::ValueReader reader(bytes, nodes.b);
    janus::Range<std::int64_t> pages;
    reader.read("pages", pages);
    CHECK(pages.to_text() == String("2..5"));

    using Task = janus::Function<std::int64_t(std::int64_t)>;
    janus::Reply<Task>::adopt(
        janus::detail::open_remote_caller(1, janus::detail::reply_wire_type<Task>, nodes.b))
        .send(Task());
    CHECK(nodes.b.reason == "holds something that cannot leave its node");
}

TEST_CASE("a message carries at most 65,536 Reply values")
{
    Pair nodes;
    std::vector<Caller<String>> callers(65'537);
    PortMsg::Answer answer;
    for (Caller<String>& caller : callers) {
        answer.all.push(caller.reply());
    }
    CHECK(nodes.a.send(packed(std::move(answer))).empty());
    CHECK(nodes.a.reason == "holds more than 65,536 replies");
    CHECK(callers.back().error() == String("NoReply"));
}

TEST_CASE("a message of more than 64 MiB is not sent")
{
    Pair nodes;
    PortMsg::Load load;
    load.cargo.text = String(std::string((std::size_t{64} << 20) + 1, 'x'));
    CHECK(nodes.a.send(packed(load)).empty());
    CHECK(nodes.a.reason.find("64 MiB") != std::string::npos);
}

TEST_CASE("a pid includes its node only on other nodes", "[wire]")
{
    Pair nodes;
    PortMsg::Load const sent{full_cargo(), {}, {}, janus::Pid{17}};
    auto const abroad =
        unpacked<PortMsg::Load>(nodes.b.receive(nodes.a.send(packed(sent)), port_type));
    CHECK(abroad.pid == janus::Pid{17, 7});
    auto const back =
        unpacked<PortMsg::Load>(nodes.a.receive(nodes.b.send(packed(abroad)), port_type));
    CHECK(back.pid == sent.pid);
}
