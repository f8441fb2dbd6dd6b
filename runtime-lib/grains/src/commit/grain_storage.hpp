#pragma once
// GrainStorage is what the grains of a node share to reach the store. Any thread may use it.

#include <atomic>
#include <cstddef>

#include <janus/store.hpp>

namespace janus::detail {

class CompletionQueue;
class Runtime;
class StateObserver;
class StoreGates;
class StoreOutage;

class GrainStorage {
public:
    virtual Runtime& runtime() = 0;
    /// Opens the store on first use. Throws StoreError.
    virtual Store& store() = 0;
    virtual StoreOutage& outage() noexcept = 0;
    virtual StoreGates& store_gates() noexcept = 0;
    virtual CompletionQueue& completions() noexcept = 0;

    std::atomic<std::size_t> committing_grains{0}; ///< Those whose CommitQueue is open.
    std::atomic<bool> commits_every_turn{false};   ///< See `save_lazy_grains`.
    StateObserver* state_observer = nullptr;       ///< Null outside tests and simulations.

protected:
    ~GrainStorage() = default;
};

} // namespace janus::detail
