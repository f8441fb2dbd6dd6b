#pragma once
// A Strand serialises the turns of cells that share variables, such as a task and its spawner, or
// all users of module-level variables. A turn enters its strand first and leaves it at its end.
// Cells that arrive meanwhile queue in the strand. Any thread may use it.

#include <atomic>
#include <cstdint>

#include <janus/detail/memory/memory_pool.hpp>
#include <janus/detail/scheduler/runnable.hpp>
#include <janus/detail/scheduler/strand_ref.hpp>
#include <janus/detail/seams/lock.hpp>

namespace janus::detail {

class Scheduler;

class Strand : public Pooled {
public:
    explicit Strand(Scheduler& scheduler) : scheduler_(scheduler) {}
    Strand(Strand const&) = delete;
    Strand& operator=(Strand const&) = delete;

    // Returns false if another turn is inside, and schedules the runnable again when it is next.
    // That turn may be the runnable's own previous turn, because a cell can be woken as soon as it
    // parks.
    bool enter(Runnable& runnable) noexcept;
    void leave() noexcept;
    // Ends a turn without leaving, so that no other cell enters before this runnable's next turn.
    void reserve_for(Runnable& runnable) noexcept;

    void keep() noexcept { owners_.fetch_add(1, std::memory_order_relaxed); }
    void drop() noexcept
    {
        if (owners_.fetch_sub(1, std::memory_order_acq_rel) == 1) {
            delete this;
        }
    }

private:
    ~Strand() = default;

    Scheduler& scheduler_;
    std::atomic<std::uint32_t> owners_{0};
    Lock lock_;
    bool is_taken_ = false;
    Runnable* reserved_for_ = nullptr; // meaningful only while is_taken_ is set
    Runnable* first_ = nullptr;
    Runnable* last_ = nullptr;
};

} // namespace janus::detail
