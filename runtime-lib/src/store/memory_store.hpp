#pragma once
// MemoryRows: rows in memory, for `--store memory` and as the simulator's model of a store that its
// nodes share. It takes every former owner for dead. Any thread.

#include <cstdint>
#include <map>
#include <memory>

#include <janus/store.hpp>

namespace janus::detail {

class MemoryRows {
public:
    MemoryRows();

    // As this owner sees them; it is not 0.
    std::unique_ptr<Store> open(std::uint64_t owner) const;
    // For a simulation, which has one thread.
    std::map<StoreKey, StoreRow>& all();

private:
    class View;
    struct Table;

    std::shared_ptr<Table> table_;
};

} // namespace janus::detail
