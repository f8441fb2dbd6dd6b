#pragma once
// ReadyOrder: which of the actors that can run is next. Half of the seeds pick evenly; the others
// run the one with the highest priority and lower the priority of the running one at a few points,
// which finds orders that an even choice hardly ever makes. Priorities are drawn anew now and then,
// so that nobody waits for ever. Depends on the seed and on actors' numbers only, never on
// addresses. Seed 0 takes them in the order in which they became ready.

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
    // Takes out all of one node.
    std::vector<Cell*> remove(std::size_t node);

private:
    struct Entry {
        std::uint64_t priority;
        Cell* cell;
        std::size_t node;
        friend bool operator<(Entry const& a, Entry const& b) { return a.priority < b.priority; }
    };

    // The same for each run of a seed; for actors of the first node their number.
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
    std::uint64_t lowered_ = 0; // the actor that comes last
    std::vector<Entry> ready_;  // a heap if by priority
};

} // namespace janus::detail
