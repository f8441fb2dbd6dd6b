// Tests how the callers of a grain share its stored replies, and that an evicted call never runs
// again.

#include <random>

#include <janus/keyed_ask.hpp>

#include "delivery/stored_posts.hpp"
#include "parts/keys/reply_state.hpp"
#include "site.hpp"

namespace api_test {

namespace {

using janus::Timestamp;
using janus::detail::CallHistory;
using janus::detail::CallKey;
using janus::detail::StoredReplies;
using janus::detail::StoredReply;
using janus::detail::StoredTombstones;
using janus::detail::TombstoneBucket;

constexpr std::int64_t reply_budget = 2 << 20;

Headers idempotency_key(String key)
{
    return {{"idempotency-key", std::move(key)}};
}

Headers retried_after(janus::Duration age, Headers headers)
{
    headers.set("janus-retry", janus::to_text(age.millis()));
    return headers;
}

// Admits every caller to the room of Ann, as the template of `janusc new --web` does.
struct PublicSite : Site {
    explicit PublicSite(std::size_t nodes = 1) : Site(nodes, {.rate = 1'000'000}) {}

    // Makes a call whose reply has `size` bytes. Returns "200", or the summary of the failure.
    std::string echo(std::string const& caller, std::int64_t size, Headers headers)
    {
        admins.insert(String(caller));
        janus::HttpResponse const response = request(
            "POST", "Room/ann/Echo", caller, fmt::format(R"({{"number":{}}})", size), headers);
        return response.status == 200 ? "200" : summary(response);
    }
    bool program_can_ask(String key)
    {
        return world.node(0)
            .run([&] { return janus::ask_with_key(janus::grain<Room>("ann"), RoomMsg::Do{}, key); })
            .is_ok();
    }
    Timestamp now() { return Timestamp::from_milliseconds(clock.wall_nanoseconds() / 1'000'000); }
    janus::StoreRow& row()
    {
        return world.store()
            .rows()[{"api_test.Room", *janus::detail::encode_key(std::tuple(String("ann")))}];
    }
    janus::StoreRow folded_row()
    {
        janus::StoreRow folded = row();
        REQUIRE(janus::detail::load_posts(folded).is_some());
        return folded;
    }
    StoredReplies stored() { return janus::detail::decode_replies(folded_row().bytes).unwrap(); }
    // Stores a room that has never been active.
    template <class Replies> void store_room(Replies const& replies)
    {
        janus::StateWriter writer;
        writer.write_record(Room("ann"));
        writer.write_field(StoredReplies::tag, replies);
        row() = {.has_state = true,
                 .bytes = writer.take(),
                 .etag = 1,
                 .stored_at = janus::RowTime(now()),
                 .revision = 1};
    }
    // Fills the budget with callers that are smaller than any other, so that each new reply is
    // evicted at once. There is one bucket of each kind, so that a few calls fill it.
    void store_full_room()
    {
        constexpr std::size_t entry_bytes = 256; // of which 32 are the overhead
        Timestamp const expiry = now() + janus::hours(3);
        StoredReplies replies;
        for (std::size_t i = 0; i < reply_budget / entry_bytes; ++i) {
            replies.by_key.set({"k", String(fmt::format("{:0{}}", i, entry_bytes - 33))},
                               {{}, 0, expiry, janus::detail::TurnOutcome{}});
        }
        replies.tombstones = {.buckets_per_kind = 1, .expires_at = expiry};
        replies.tombstones.buckets.set(0, {});
        store_room(replies);
    }
};

} // namespace

TEST_CASE("one caller makes thousands of calls with keys, and from new pages", "[api]")
{
    PublicSite site;
    auto const key = [](int number) { return idempotency_key(fmt::format("{:036}", number)); };
    for (int number = 1; number <= 2'000; ++number) {
        REQUIRE(site.act("ann", "", 1, key(number)) == fmt::format("200 {}", number));
    }
    for (int page = 1; page <= 1'000; ++page) {
        REQUIRE(site.act("ann", "", 0, sequence(1, janus::to_text(page))) == "200 2000");
    }
    CHECK(site.act("ann", "", 1, key(1)) == "200 1");
    CHECK(site.act("ann", "", 0, sequence(2, "1")) == "200 2000");
    CHECK(site.stored().by_key.len() == 3'000); // a page keeps one entry
}

TEST_CASE("a grain warns at half of its space for keys, and refuses new keys when full", "[api]")
{
    PublicSite site;
    StoredReplies replies;
    janus::Bytes const request(std::string_view(std::string(32'000, 'r')));
    for (int number = 0; number < 1'000; ++number) { // about 1.5 MiB stay free
        replies.by_key.set({janus::to_text(number)}, {request, 0, site.now() + janus::minutes(1),
                                                      janus::detail::TurnOutcome{}});
    }
    site.store_room(replies);
    REQUIRE(site.program_can_ask("snapshot"));
    std::size_t const row_bytes = site.row().bytes.size();
    std::uint64_t const etag = site.row().etag;
    REQUIRE(site.program_can_ask("change"));
    CHECK(site.row().etag == etag + 1);
    CHECK(site.row().bytes.size() - row_bytes < 400);

    RoomMsg::Echo large;
    large.number = 2 << 20;
    REQUIRE(site.world.node(0)
                .run([&] {
                    return janus::ask_with_key(janus::grain<Room>("ann"), large, String("large"));
                })
                .is_ok());
    CHECK(!site.program_can_ask("new"));
    CHECK(site.program_can_ask("change"));
    CHECK(std::ranges::count_if(site.log.lines(), [](std::string const& line) {
              return line.find("@idempotency(keep:") != std::string::npos;
          }) == 1);
    site.pass(seconds(62));
    CHECK(site.program_can_ask("new"));
}

TEST_CASE("a visitor with unlimited identities keeps no new visitor from calling", "[api]")
{
    // Each attack sends more than 4 MiB of keys and replies.
    auto const [identities, size] = GENERATE(std::pair(300, 16'000), std::pair(3'500, 600));
    PublicSite site(2);
    site.place_room(1);
    REQUIRE(site.echo("ann", 1, sequence(1)) == "200");
    auto const attack = [&](int number) {
        String const key(std::string(256, 'k'));
        return site.echo(fmt::format("{:0256}", number), size,
                         number % 2 == 0 ? sequence(1, key) : idempotency_key(key));
    };
    for (int number = 0; number < identities; ++number) {
        REQUIRE(attack(number) == "200");
    }
    // An eviction appends only its own changes to the row, unless a snapshot is due.
    int small_writes = 0;
    for (int number = identities; number < identities + 10; ++number) {
        std::string const before = site.row().bytes;
        REQUIRE(attack(number) == "200");
        std::string const& after = site.row().bytes;
        small_writes +=
            after.starts_with(before) && std::ssize(after) < std::ssize(before) + size + 4'096;
    }
    CHECK(small_writes >= 9);
    CHECK(site.echo("new visitor", 1, sequence(1)) == "200");
    CHECK(site.echo("new script", 1, idempotency_key("first")) == "200");
    CHECK(site.program_can_ask("first"));
    CHECK(site.folded_row().bytes.size() < reply_budget * 5 / 4);

    site.world.crash(1);
    site.pass(seconds(30));
    int const handlers = room_counts.handlers;
    CHECK(site.echo("ann", 1, sequence(1)) == "200");
    for (int number = 0; number < 100; ++number) {
        REQUIRE(attack(number) == "422 ReplyNotStored");
    }
    CHECK(room_counts.handlers == handlers);
}

TEST_CASE("the largest caller loses its oldest replies, and its calls stay done", "[api]")
{
    PublicSite site(2);
    REQUIRE(site.echo("ann", 500'000, idempotency_key("a")) == "200");
    REQUIRE(site.echo("bob", 1, sequence(5)) == "200");
    for (char const* const key : {"a", "b", "c"}) {
        REQUIRE(site.echo("bob", 500'000, idempotency_key(key)) == "200");
    }
    REQUIRE(site.echo("eve", 500'000, idempotency_key("a")) == "200");
    REQUIRE(site.act("ann", "panic") == "500 Internal");
    int const handlers = room_counts.handlers;
    for (std::size_t const node : {0U, 1U}) {
        site.place_room(node);
        CHECK(site.echo("ann", 500'000, idempotency_key("a")) == "200");
        CHECK(site.echo("eve", 500'000, idempotency_key("a")) == "200");
        CHECK(site.echo("bob", 500'000, idempotency_key("b")) == "200");
        CHECK(site.echo("bob", 1, sequence(4)) == "422 StaleSequence");
        CHECK(site.echo("bob", 1, sequence(5)) == "422 ReplyNotStored");
        auto const evicted = site.request("POST", "Room/ann/Echo", "bob", R"({"number":500000})",
                                          idempotency_key("a"));
        CHECK(Site::summary(evicted) == "422 ReplyNotStored");
        CHECK(evicted.body.contains(R"("maybeExecuted":true)"));
    }
    CHECK(room_counts.handlers == handlers);
    CHECK(site.echo("bob", 1, sequence(6)) == "200");
}

TEST_CASE("tombstones outlast an idle grain, and are purged when they expire", "[api]")
{
    PublicSite site;
    REQUIRE(site.echo("ann", reply_budget, idempotency_key("a")) == "200");
    REQUIRE(site.stored().by_key.is_empty());
    site.pass(janus::minutes(50));
    REQUIRE(room_counts.deactivations == 1);
    CHECK(site.echo("ann", 1, idempotency_key("a")) == "422 ReplyNotStored");
    site.pass(janus::hours(3));
    CHECK(site.stored().is_empty());
    CHECK(site.echo("ann", 1, idempotency_key("a")) == "200");
}

TEST_CASE("new pages work when the tombstones are full, and repetitions stay safe", "[api]")
{
    PublicSite site;
    site.store_full_room();
    int visitors = 0;
    auto const visit = [&](Headers headers) {
        return site.echo(fmt::format("visitor {}", visitors++), 300, std::move(headers));
    };
    auto const flood = [&](Headers const& headers) {
        std::string outcome = "200";
        for (int left = 200; left > 0 && outcome == "200"; --left) {
            outcome = visit(headers);
        }
        return outcome;
    };
    CHECK(flood(idempotency_key("k")) == "429 TooManyRequests");
    REQUIRE(site.echo("ann", 300, sequence(1)) == "200");
    REQUIRE(site.echo("bob", 300, sequence(1)) == "200");
    site.pass(seconds(2));
    CHECK(flood(sequence(1)) == "429 TooManyRequests");
    // The network may still deliver a copy of the first attempt.
    CHECK(site.echo("ann", 300, sequence(1)) == "422 ReplyNotStored");
    CHECK(site.program_can_ask("first"));
    site.pass(seconds(20));
    CHECK(site.echo("bob", 300, sequence(2)) == "200");

    site.pass(seconds(20));
    CHECK(visit(sequence(1)) == "200"); // drops the tombstone of Ann
    CHECK(visit(retried_after(seconds(2), sequence(1))) == "200");
    int const handlers = room_counts.handlers;
    CHECK(site.echo("ann", 300, retried_after(seconds(43), sequence(1))) == "422 CallForgotten");
    CHECK(site.echo("ann", 300, retried_after(seconds(-1), sequence(1))) == "400 BadRequest");
    CHECK(site.echo("visitor 0", 300, idempotency_key("k")) == "422 ReplyNotStored");
    CHECK(room_counts.handlers == handlers);
    CHECK(site.echo("ann", 300, sequence(2)) == "200");
}

TEST_CASE("a caller that fills the tombstones gives them up to others", "[api]")
{
    PublicSite site;
    site.store_full_room();
    auto const call = [&](char const* caller, int key) {
        return site.echo(caller, 300, idempotency_key(janus::to_text(key)));
    };
    int keys = 0;
    while (keys < 200 && call("bob", keys) == "200") {
        ++keys;
    }
    CHECK(call("bob", keys) == "429 TooManyRequests");
    for (int key = 0; key < 50; ++key) {
        REQUIRE(call("ann", key) == "200");
    }
    CHECK(call("bob", 0) == "422 CallForgotten");
    CHECK(call("ann", 0) == "422 ReplyNotStored");
    CHECK(room_counts.handlers == keys + 50);
    site.pass(janus::minutes(61));
    CHECK(call("bob", keys) == "200");
}

TEST_CASE("tombstones never take a repetition for a new call, and stay bounded", "[api]")
{
    struct Call {
        CallKey key;
        std::uint64_t sequence;
        Timestamp sent_at;
    };
    std::mt19937 random(1);
    StoredTombstones table{.buckets_per_kind = 1};
    Timestamp now = Timestamp::from_seconds(1'700'000'000);
    std::vector<Call> calls;
    std::set<CallHistory> seen;
    std::ptrdiff_t bytes = 0;
    for (std::uint64_t step = 1; step <= 3'000; ++step) {
        now += milliseconds(static_cast<std::int64_t>(random() % 200));
        bool const is_client = random() % 4 != 0;
        String const caller = janus::to_text(random() % (step % 2 == 0 ? 3 : 1'000));
        Call const call{{janus::to_text(is_client ? random() % 50 : step), caller, is_client},
                        is_client ? step : 0,
                        now};
        if (TombstoneBucket(table, call.key, now).history_of(call.sequence, {}) ==
                CallHistory::is_new &&
            TombstoneBucket(table, call.key, now).has_space()) {
            StoredReply const reply{{}, call.sequence, now + janus::hours(1), {}};
            bytes += TombstoneBucket(table, call.key, now).add_and_store(reply, table);
            calls.push_back(call);
        }
        // A repetition has been on its way for up to 30 s, which its age does not include.
        Call const& earlier =
            calls[calls.size() - 1 - random() % std::min<std::size_t>(calls.size(), 400)];
        janus::Duration const age = std::max(now - earlier.sent_at - seconds(29), {});
        seen.insert(TombstoneBucket(table, earlier.key, now).history_of(earlier.sequence, age));
    }
    CHECK(seen ==
          std::set{CallHistory::has_run, CallHistory::is_superseded, CallHistory::is_unknown});
    CHECK(bytes < 2 * 1'100);
}

TEST_CASE("a long id is stored as a digest", "[api]")
{
    PublicSite site;
    std::string const id(5'000, 'i');
    for (int attempt = 0; attempt < 2; ++attempt) {
        CHECK(site.echo(id, 1, idempotency_key("new")) == "200");
        CHECK(site.echo(id + "2", 1, idempotency_key("new")) == "200");
    }
    CHECK(room_counts.handlers == 2);
    CHECK(site.folded_row().bytes.find(id.substr(0, 300)) == std::string::npos);
}

TEST_CASE("a stored error keeps its fields, and counts like a reply", "[api]")
{
    PublicSite site;
    CHECK(site.act("ann", "object", 1'000, sequence(1)) == "409 not_yours");
    StoredReplies const stored = site.stored();
    janus::AskError const& error = *std::get<1>(*stored.by_key.begin()).outcome->refusal();
    REQUIRE(janus::is_error_of<janus::AskError>(error));
    CHECK(janus::as<janus::AskError::Deadlock>(janus::as_error_of<janus::AskError>(error))
              .chain.len() == 1'000);
    CHECK(site.act("ann", "object", reply_budget, sequence(2)) == "409 not_yours");
    CHECK(site.act("ann", "object", reply_budget, sequence(2)) == "422 ReplyNotStored");
}

} // namespace api_test
