#include <catch2.hpp>

#include <cstdint>
#include <set>
#include <stdexcept>

#include "../actor/virtual_world.hpp"

using virtual_world::World;

namespace {

// Unlike a local variable, a call's frame is on the thread's stack even under AddressSanitizer.
[[gnu::noinline]] void record_stack(std::set<std::uintptr_t>& addresses)
{
    addresses.insert(reinterpret_cast<std::uintptr_t>(__builtin_frame_address(0)));
}

janus::Task<> complete_at_once()
{
    co_return;
}

janus::Task<> complete_in_loop(int count, std::set<std::uintptr_t>& addresses)
{
    for (int i = 0; i < count; ++i) {
        janus::Task<> next = complete_at_once();
        co_await next;
        record_stack(addresses);
    }
}

// Only the innermost task yields. Each completion after that resumes a suspended caller.
janus::Task<> complete_in_chain(int count, std::set<std::uintptr_t>& addresses)
{
    if (count == 0) {
        auto yielding = janus::yield();
        co_await yielding;
        co_return;
    }
    janus::Task<> inner = complete_in_chain(count - 1, addresses);
    co_await inner;
    record_stack(addresses);
}

janus::Task<std::int64_t> nested(std::int64_t depth)
{
    if (depth == 0) {
        auto yielding = janus::yield();
        co_await yielding;
        throw std::runtime_error("at the bottom");
    }
    janus::Task<std::int64_t> inner = nested(depth - 1);
    std::int64_t const value = co_await inner;
    co_return value + 1;
}

janus::Task<std::string> caught()
{
    janus::Task<std::int64_t> failing = nested(100);
    std::string text;
    try {
        std::int64_t const value = co_await failing;
        text = std::to_string(value);
    } catch (std::runtime_error const& error) {
        text = error.what();
    }
    co_return text;
}

} // namespace

TEST_CASE("completions do not grow the stack", "[task]")
{
    constexpr int completions = 1000;
    auto const complete = GENERATE(&complete_in_loop, &complete_in_chain);
    std::set<std::uintptr_t> addresses;
    World world;
    world.run([&] { return complete(completions, addresses); });
    REQUIRE(!addresses.empty());
    // Turns may begin at slightly different depths, so allow less than one byte per completion.
    REQUIRE(*addresses.rbegin() - *addresses.begin() < completions);
}

TEST_CASE("an exception is rethrown where the task is awaited", "[task]")
{
    World world;
    REQUIRE(world.run(&caught) == "at the bottom");
    REQUIRE_THROWS_AS(world.run([] { return nested(3); }), std::runtime_error);
}

TEST_CASE("time passes only in virtual time", "[task]")
{
    World world;
    world.run([]() -> janus::Task<> {
        auto sleeping = janus::sleep(janus::seconds(86'400));
        co_await sleeping;
    });
    REQUIRE(world.now() == 86'400'000);
}
