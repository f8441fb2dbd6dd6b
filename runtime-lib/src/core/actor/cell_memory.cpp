#include "actor/cell_memory.hpp"

#include <array>
#include <atomic>
#include <map>
#include <memory>

#include "actor/lifecycle.hpp"
#include "seams/lock.hpp"
#include "values/memory_sampling.hpp"

namespace janus::detail {

namespace {

// The charges are not in ColdState, because an actor with cold state receives its messages more
// slowly.
struct CellCharges {
    Lock lock;
    std::map<Cell const*, std::unique_ptr<MemoryCharge>> by_cell;
};

// The table is never destroyed, because cells may outlive all other statics.
CellCharges& cell_charges()
{
    static auto* const instance = new CellCharges;
    return *instance;
}

// Counts the charged cells by a hash of their address, so that most cells end without the lock.
std::atomic<std::uint32_t>& charges_with_hash_of(Cell const& cell) noexcept
{
    constexpr std::size_t hash_count = 16'384; // ten times the samples of a million actors
    static constinit std::array<std::atomic<std::uint32_t>, hash_count> counts{};
    return counts[reinterpret_cast<std::uintptr_t>(&cell) / sizeof(Cell) % hash_count];
}

} // namespace

Cell& open_charged_cell(Runtime& runtime, std::size_t bytes)
{
    std::unique_ptr<MemoryCharge> charge = charge_object(bytes);
    Cell& cell = open_cell(runtime);
    if (charge != nullptr) [[unlikely]] {
        LockGuard const guard(cell_charges().lock);
        cell_charges().by_cell.emplace(&cell, std::move(charge));
        charges_with_hash_of(cell).fetch_add(1, std::memory_order_relaxed);
    }
    return cell;
}

void end_cell_charge(Cell const& cell) noexcept
{
    if (charges_with_hash_of(cell).load(std::memory_order_relaxed) == 0) [[likely]] {
        return;
    }
    std::unique_ptr<MemoryCharge> charge; // may be slow to end, so it outlives the lock
    LockGuard const guard(cell_charges().lock);
    if (auto const entry = cell_charges().by_cell.extract(&cell)) {
        charge = std::move(entry.mapped());
        charges_with_hash_of(cell).fetch_sub(1, std::memory_order_relaxed);
    }
}

} // namespace janus::detail
