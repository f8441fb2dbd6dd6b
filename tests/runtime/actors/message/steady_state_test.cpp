// Checks that messages between running actors allocate no memory from the system, and that a flood
// of messages uses bounded memory. Sanitizers replace the allocator, so nothing is counted with
// them.

#include <catch2.hpp>

#include <janus/detail/memory/memory_pool.hpp>

#if !JANUS_SANITIZED

#include <atomic>
#include <cstdlib>
#include <new>

#include <sys/resource.h>

#include <janus/context.hpp>
#include <janus/nursery.hpp>
#include <janus/system.hpp>

#include "../actor/probe.hpp"

using namespace probe;

namespace {

std::atomic<std::int64_t> allocations{0};
std::atomic<std::int64_t> releases{0};

} // namespace

// These functions serve the whole test program. If g++ inlined only some of them, it would warn
// that `free` does not match `new`.
[[gnu::noinline]] void* operator new(std::size_t size)
{
    allocations.fetch_add(1, std::memory_order_relaxed);
    void* const block = std::malloc(size == 0 ? 1 : size);
    if (block == nullptr) {
        throw std::bad_alloc();
    }
    return block;
}
[[gnu::noinline]] void operator delete(void* block) noexcept
{
    releases.fetch_add(1, std::memory_order_relaxed);
    std::free(block);
}
[[gnu::noinline]] void operator delete(void* block, std::size_t) noexcept
{
    releases.fetch_add(1, std::memory_order_relaxed);
    std::free(block);
}

namespace {

janus::Options options_for(unsigned workers)
{
    janus::Options options;
    options.workers = workers;
    options.store = "memory";
    return options;
}

janus::Task<> ask_often(janus::ActorRef<ProbeMsg> actor, int times)
{
    for (int i = 0; i < times; ++i) {
        auto asking = actor.ask(ProbeMsg::Take{});
        janus::Result<std::int64_t> const answer = co_await asking;
        static_cast<void>(answer);
    }
}

janus::Task<> flood(janus::ActorRef<ProbeMsg> actor, std::int64_t messages)
{
    for (std::int64_t i = 0; i < messages; ++i) {
        auto sending = actor.send_when_ready(ProbeMsg::Put{i});
        co_await sending;
    }
    auto asking = actor.ask(ProbeMsg::Take{});
    janus::Result<std::int64_t> const answer = co_await asking;
    static_cast<void>(answer);
}

// Returns how many blocks remain allocated after `count` nurseries have used one context.
janus::Task<std::int64_t> blocks_left_by_nurseries(int count)
{
    janus::Context const context = janus::Context().with_cancel(janus::CancelToken());
    std::int64_t const before = allocations.load() - releases.load();
    for (int i = 0; i < count; ++i) {
        janus::Nursery const nursery = janus::open_nursery(1, context);
        janus::ScopeExit<> leaving;
        auto closing = nursery.close(leaving);
        janus::NurseryOutcome const outcome = co_await closing;
        static_cast<void>(outcome);
    }
    co_return allocations.load() - releases.load() - before;
}

// Runs `work` twice, and returns the number of allocations in the second run.
template <class Work> std::int64_t allocations_of(janus::ActorSystem& system, Work work)
{
    std::int64_t counted = 0;
    system.run([work, &counted]() -> janus::Task<> {
        return [](Work each, std::int64_t& result) -> janus::Task<> {
            janus::Task<> warming_up = each();
            co_await warming_up;
            std::int64_t const before = allocations.load();
            janus::Task<> measured = each();
            co_await measured;
            result = allocations.load() - before;
        }(work, counted);
    });
    return counted;
}

} // namespace

TEST_CASE("a closed nursery leaves nothing in its context", "[nursery]")
{
    janus::ActorSystem system(options_for(1));
    CHECK(system.run([] { return blocks_left_by_nurseries(1'000); }) < 100);
}

TEST_CASE("messages and asks take no memory from the system in steady state", "[memory]")
{
    janus::ActorSystem system{options_for(1)};
    janus::ActorRef<ProbeMsg> const actor = system.spawn<Probe>();
    // Allow a few allocations, because on a busy machine the second run may have more messages in
    // flight than the first.
    CHECK(allocations_of(system, [actor] { return ask_often(actor, 20'000); }) < 100);
    CHECK(allocations_of(system, [actor] { return flood(actor, 200'000); }) < 100);
}

TEST_CASE("a flood of messages keeps within 64 MiB", "[memory]")
{
    janus::ActorSystem system{options_for(2)};
    janus::ActorRef<ProbeMsg> const actor = system.spawn<Probe>();
    system.run([actor] { return flood(actor, 5'000'000); });
    rusage usage{};
    ::getrusage(RUSAGE_SELF, &usage);
    CHECK(usage.ru_maxrss < 64 * 1'024);
}

#endif
