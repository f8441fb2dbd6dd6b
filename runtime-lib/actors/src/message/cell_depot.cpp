#include "message/cell_depot.hpp"

#include <new>

#include "memory/memory_region.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

namespace {

constexpr std::size_t slab_length = 32;

struct FreeCells {
    Lock lock;
    MemoryRegion memory;
    Runnable* free = nullptr;
};

// The pool is never destroyed, because references may outlive all other statics.
FreeCells& free_cells()
{
    static FreeCells* const instance = new FreeCells;
    return *instance;
}

} // namespace

Cell& take_cell()
{
    FreeCells& supply = free_cells();
    LockGuard guard(supply.lock);
    if (supply.free == nullptr) {
        auto* const slab = static_cast<Cell*>(supply.memory.cut(slab_length * sizeof(Cell)));
        for (std::size_t i = slab_length; i-- > 0;) {
            Cell* const cell = ::new (slab + i) Cell;
            cell->link = supply.free;
            supply.free = cell;
        }
    }
    auto* const cell = static_cast<Cell*>(supply.free);
    supply.free = cell->link;
    return *cell;
}

void return_cell(Cell& cell) noexcept
{
    FreeCells& supply = free_cells();
    LockGuard guard(supply.lock);
    cell.link = supply.free;
    supply.free = &cell;
}

} // namespace janus::detail
