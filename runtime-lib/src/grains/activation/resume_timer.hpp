#pragma once
// ResumeTimer is the timer of a grain that has released its cell. When it fires, the grain gets a
// cell again and runs a turn.

#include <janus/detail/memory/memory_pool.hpp>
#include <janus/detail/message/timer.hpp>
#include <janus/values/time_values.hpp>

namespace janus::detail {

/// Destroying the timer takes the lock of the timer wheel. The thread that gives the grain a cell
/// may hold that lock, so the timer must be kept until the grain's first turn.
struct ResumeTimer : Pooled, Timer {
    /// Arms the timer for the grain that is about to release `grain_cell`.
    void start(Cell& grain_cell, Duration time);

    std::uint32_t generation = 0;
};

} // namespace janus::detail
