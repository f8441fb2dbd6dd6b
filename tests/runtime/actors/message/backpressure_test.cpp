// Tests which senders are suspended while mailboxes are full.

#include <catch2.hpp>

#include <algorithm>
#include <numeric>
#include <thread>

#include "../../tools/sim/sample_cluster.hpp"
#include "message/mailbox/backpressure.hpp"
#include "message/runtime.hpp"

namespace backpressure_test {

using Ref = janus::ActorRef<std::int64_t>;

struct Part {
    std::int64_t sends = 0;  // messages to send before the actor starts receiving
    std::int64_t passes = 0; // messages to send for each message received
    std::int64_t takes = 0;  // milliseconds of work before each batch of sends
    Ref to{};
    Part* next = nullptr; // the part that `to` plays

    std::int64_t sent = 0;
    std::int64_t waiting = 0;
    std::int64_t max_waiting = 0;
};

// An actor that behaves as its `Part` describes, once it has received a first message.
struct Stage {
    explicit Stage(Part* its_part = nullptr) : part(its_part) {}

    janus::Behaviour run(janus::Mailbox<std::int64_t>& inbox)
    {
        co_await inbox.next();
        for (std::int64_t i = 0; i < part->sends; ++i) {
            janus::Task<> working = work(1);
            co_await working;
        }
        for (;;) {
            co_await inbox.next();
            --part->waiting;
            janus::Task<> working = work(part->passes);
            co_await working;
        }
    }
    janus::Task<> work(std::int64_t messages)
    {
        if (part->takes != 0) {
            auto sleeping = janus::sleep(janus::milliseconds(part->takes));
            co_await sleeping;
        }
        for (; messages > 0; --messages) {
            ++part->sent;
            part->next->max_waiting = std::max(part->next->max_waiting, ++part->next->waiting);
            auto sending = part->to.send_when_ready(1);
            co_await sending;
        }
    }

    Part* const part;
};

} // namespace backpressure_test

template <> struct janus::actor_traits<backpressure_test::Stage> {
    using message = std::int64_t;
    static constexpr std::string_view name = "backpressure_test.Stage";
    static constexpr janus::MailboxOptions mailbox{.capacity = 4};
};

namespace backpressure_test {

using world_test::Cluster;

// Starts one actor per part. Each actor sends to the next, and the last sends to the first.
void start_in_a_circle(Cluster& sim, std::span<Part> parts)
{
    std::vector<Ref> actors;
    for (Part& part : parts) {
        actors.push_back(sim.world.node(0).spawn<Stage>(&part));
        static_cast<void>(actors.back().try_send(0));
    }
    for (std::size_t i = 0; i < parts.size(); ++i) {
        parts[i].to = actors[(i + 1) % parts.size()];
        parts[i].next = &parts[(i + 1) % parts.size()];
    }
}

TEST_CASE("a blocked sender continues if its receiver is flooding it", "[mailbox]")
{
    // The second actor stays in its sending loop, so it takes nothing from its mailbox.
    std::array parts{Part{.sends = 6}, Part{.sends = 100, .takes = 1}};
    Cluster sim(1, 1);
    start_in_a_circle(sim, parts);
    sim.pass(janus::milliseconds(90));
    CHECK(parts[1].sent > 20);
    CHECK(parts[0].sent == 6);
    CHECK(parts[0].max_waiting <= 6);
}

TEST_CASE("a slow last stage applies backpressure to the whole pipeline", "[mailbox]")
{
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
        std::array parts{Part{.sends = 1'000}, Part{.passes = 1}, Part{.passes = 1},
                         Part{.passes = 1}, Part{.takes = 1}};
        Cluster sim(seed, 1);
        start_in_a_circle(sim, parts);
        sim.pass(janus::seconds(3));
        CAPTURE(seed);
        CHECK(parts[3].sent == 1'000);
        CHECK(std::ranges::max(parts, {}, &Part::max_waiting).max_waiting <= 12);
    }
}

TEST_CASE("two actors that fill each other's mailbox at once do not both wait",
          "[mailbox][threads]")
{
    using namespace janus::detail;
    static constexpr ActorKind kind{"full", MailboxLimits({.capacity = 1})};
    constexpr int rounds = 5'000;
    Cluster sim(1, 1);
    Runtime& runtime = sim.world.node(0).runtime();
    std::array<Cell, 2> cells;
    for (Cell& cell : cells) {
        cell.runtime = &runtime;
        cell.kind = &kind;
        cell.inbox = 0;
        cell.backlog = 2 * one_message;
        cell.phase = Phase::running;
    }
    std::atomic<int> arrived = 0;
    std::array<std::vector<bool>, 2> waited;
    auto const send = [&](std::size_t self) {
        auto meet = [&, due = 0]() mutable {
            for (++arrived, due += 2; arrived < due;) {
                std::this_thread::yield();
            }
        };
        for (int round = 0; round < rounds; ++round) {
            meet();
            waited[self].push_back(!capacity_or_wait(cells[self], address_of(cells[1 - self])));
            meet();
            runtime.release_waiting_senders(cells[self]);
        }
    };
    std::thread other(send, 1);
    send(0);
    other.join();
    CHECK(std::inner_product(waited[0].begin(), waited[0].end(), waited[1].begin(), 0) == 0);
}

} // namespace backpressure_test
