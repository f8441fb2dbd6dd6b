// Coroutine frames are aligned to 16 bytes only, whatever their local variables ask for.

#include <catch2.hpp>

#include <array>
#include <cstdint>
#include <memory>
#include <vector>

#include "../actor/virtual_world.hpp"

namespace alignment {

template <class T> bool is_aligned(T const& object)
{
    // Without `volatile`, the compiler would take the alignment for granted.
    std::uintptr_t volatile const address = reinterpret_cast<std::uintptr_t>(&object);
    return address % alignof(T) == 0;
}

struct alignas(256) Wide {
    Wide() { was_aligned = is_aligned(*this); }

    bool was_aligned = false;
};

bool was_aligned(Wide const& object)
{
    return object.was_aligned;
}

// Each level keeps its frame while the next one runs, so that many addresses are tried.
template <std::size_t padding_size> janus::Task<bool> locals_are_aligned(int depth)
{
    std::array<char, padding_size> padding{};
    janus::i128 const number = depth;
    janus::Foreign<Wide> const foreign = std::make_unique<Wide>();
    bool inner_are_aligned = true;
    if (depth > 0) {
        janus::Task<bool> inner = locals_are_aligned<padding_size>(depth - 1);
        inner_are_aligned = co_await inner;
    }
    bool const are_aligned = was_aligned(foreign) && is_aligned(number) && is_aligned(padding);
    co_return (inner_are_aligned && are_aligned);
}

struct WideBody : janus::detail::Pooled {
    Wide member;
};

} // namespace alignment

TEST_CASE("i128 and over-aligned extern types are aligned in coroutines", "[task]")
{
    virtual_world::World world;
    CHECK(world.run([] { return alignment::locals_are_aligned<1>(20); }));
    // These frames are too large for the pool.
    CHECK(world.run([] { return alignment::locals_are_aligned<2'001>(20); }));
}

TEST_CASE("a pooled object, such as an actor, may have over-aligned members", "[task]")
{
    std::vector<std::unique_ptr<alignment::WideBody>> bodies;
    while (bodies.size() < 20) {
        CHECK(bodies.emplace_back(std::make_unique<alignment::WideBody>())->member.was_aligned);
    }
}
