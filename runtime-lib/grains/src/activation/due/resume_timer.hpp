#pragma once
// ResumeTimer is the timer of a grain that may have released its cell. When it fires, the grain
// gets a cell if necessary and runs a turn.

#include <janus/detail/memory/memory_pool.hpp>
#include <janus/detail/message/timer.hpp>
#include <janus/values/time_values.hpp>

namespace janus::detail {

/// Destroying the timer takes the lock of the timer wheel. The thread that gives the grain a cell
/// may hold that lock, so the timer must be kept until the grain's first turn.
struct ResumeTimer : Pooled, Timer {
    enum class Purpose : std::uint8_t {
        timeout,
        due_work,        ///< The grain may have to wait in the DueQueue.
        due_work_in_cell ///< Like `due_work`, for a grain that keeps its cell.
    };

    /// Arms the timer for the grain that occupies `grain_cell`.
    void start(Cell& grain_cell, Duration time, Purpose its_purpose = Purpose::timeout);

    Purpose purpose = Purpose::timeout;
    std::uint32_t generation = 0;
};

} // namespace janus::detail
