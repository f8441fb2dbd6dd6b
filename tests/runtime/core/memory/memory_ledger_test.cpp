// Tests which handlers run out of memory. The ledger only counts, so nothing large is allocated.

#include <catch2.hpp>

#include <array>
#include <vector>

#include <janus/values/panic.hpp>

#include "memory/memory_ledger.hpp"

namespace memory_ledger_test {

using namespace janus::detail;

constexpr std::int64_t mib = 1 << 20;

MemoryLedger ledger_of(std::int64_t total_mib)
{
    return MemoryLedger([=] { return platform::SystemMemory{total_mib * mib, total_mib * mib}; });
}

struct Actor {
    explicit Actor(MemoryLedger& in, std::uint32_t number = 1)
        : ledger(in), user{MemoryUser::Role::handler, {0, number}, 1}
    {}

    bool take(std::int64_t size_mib)
    try {
        kept.push_back(ledger.charge(user, static_cast<std::size_t>(size_mib * mib)));
        return true;
    } catch (janus::Panic const& panic) {
        CHECK(panic.code() == "P006");
        return false;
    }

    MemoryLedger& ledger;
    MemoryUser user;
    std::vector<std::unique_ptr<MemoryCharge>> kept;
};

TEST_CASE("the default limit of a turn follows the memory", "[memory]")
{
    for (auto const& [total, limit] : {std::pair{100'000, 10'000}, {8'192, 2'048}, {512, 384}}) {
        MemoryLedger ledger = ledger_of(total);
        CHECK(Actor(ledger).take(limit - 1));
        CHECK_FALSE(Actor(ledger).take(limit + 1));
    }
}

TEST_CASE("a simulated turn has the same limit on a large machine", "[memory]")
{
    MemoryLedger ledger = ledger_of(100'000);
    Actor actor(ledger);
    actor.user.is_simulated = true;
    CHECK_FALSE(actor.take(2'049));
}

TEST_CASE("main may use nearly all memory", "[memory]")
{
    MemoryLedger ledger = ledger_of(100'000);
    Actor actor(ledger);
    actor.user.role = MemoryUser::Role::main;
    CHECK(actor.take(99'000));
    CHECK_FALSE(actor.take(1'000));
}

TEST_CASE("a turn may double the large state of its actor", "[memory]")
{
    MemoryLedger ledger = ledger_of(100'000);
    Actor actor(ledger);
    CHECK(actor.take(9'000));
    ++actor.user.handler;
    CHECK(actor.take(18'000));
    CHECK_FALSE(actor.take(36'000));
}

TEST_CASE("turns that grow together leave memory for a modest turn", "[memory]")
{
    MemoryLedger ledger = ledger_of(1'024);
    std::array hogs{Actor(ledger, 1), Actor(ledger, 2), Actor(ledger, 3), Actor(ledger, 4)};
    for (std::size_t i = 0; i < 1'024; ++i) {
        hogs[i % hogs.size()].take(2);
    }
    CHECK(Actor(ledger, 5).take(20));
}

TEST_CASE("the memory that others use counts", "[memory]")
{
    MemoryLedger ledger([] { return platform::SystemMemory{1'024 * mib, 164 * mib}; });
    CHECK(Actor(ledger).take(79));
    CHECK_FALSE(Actor(ledger).take(81));
}

} // namespace memory_ledger_test
