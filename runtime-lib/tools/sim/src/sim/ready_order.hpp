#pragma once
// ReadyOrder chooses which ready actor runs next. Odd seeds choose uniformly. Even seeds run the
// actor with the highest random priority and lower the running actor's priority at a few points,
// which finds schedules that a uniform choice rarely produces. Priorities are redrawn periodically
// so that no actor starves. The order depends only on the seed and on the actors' numbers, never on
// addresses. Seed 0 runs actors in the order in which they became ready.

#include <cstdint>
#include <vector>

#include <janus/detail/message/cell.hpp>

#include "sim/seeded_random.hpp"

namespace janus::detail {

class ReadyOrder {
public:
    explicit ReadyOrder(std::uint64_t seed);

    bool is_empty() const noexcept { return ready_.empty(); }
    void add(Cell& cell, std::size_t node = 0);
    Cell& take();
    // Removes and returns all ready cells of one node.
    std::vector<Cell*> remove(std::size_t node);

private:
    struct Entry {
        std::uint64_t priority;
        Cell* cell;
        std::size_t node;
        friend bool operator<(Entry const& a, Entry const& b) { return a.priority < b.priority; }
    };

    // Returns an id that is the same in every run of a seed. On the first node it is the actor's
    // number.
    static std::uint64_t identity_of(Entry const& entry) noexcept;
    std::uint64_t priority_of(Entry const& entry) const noexcept;

    std::uint64_t const seed_;
    SeededRandom random_;
    bool const in_order_;
    bool const by_priority_;
    std::uint64_t added_ = 0;
    std::uint64_t round_ = 0;
    std::uint64_t taken_ = 0;
    std::uint64_t next_change_ = 0;
    std::uint64_t lowered_ = 0; // the actor with the lowest priority
    std::vector<Entry> ready_;  // a heap if `by_priority_` is set
};

} // namespace janus::detail
