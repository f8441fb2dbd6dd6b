#pragma once
// MemoryRows holds rows in memory, for `--store memory` and for the store that simulated nodes
// share. It assumes that every former owner of a row is dead. Any thread may use it.

#include <cstdint>
#include <map>
#include <memory>

#include <janus/store.hpp>

namespace janus::detail {

class MemoryRows {
public:
    MemoryRows();

    // Returns a store through which `owner`, which must not be 0, uses the rows.
    std::unique_ptr<Store> open(std::uint64_t owner) const;
    // Returns the rows without locking. Only a simulation, which has one thread, may call this.
    std::map<StoreKey, StoreRow>& all();

private:
    class View;
    struct Table;

    std::shared_ptr<Table> table_;
};

} // namespace janus::detail
