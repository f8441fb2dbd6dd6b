#pragma once
// Cooperative cancellation of a task or `main`. The task notices cancellation at its next wait: an
// ask fails with AskError::Cancelled, and any other wait throws `Cancelled`, which runs the `defer`
// blocks as it unwinds. Waits inside a `defer` are not interrupted.

#include <source_location>

#include <janus/detail/message/cell.hpp>
#include <janus/error.hpp>

namespace janus {

/// The exception with which a cancelled wait ends. Its error is `AskError::Cancelled`.
class Cancelled final : public EscapedError {
public:
    explicit Cancelled(std::source_location where = std::source_location::current());
};

namespace detail {

// The slow path of `must_cancel`, for a cell that has a ColdState. Returns false under a Shield.
bool looks_cancelled(Cell const& cell) noexcept;

// Returns whether the running task was cancelled. Call it only in the cell's turn.
inline bool must_cancel(Cell const& cell) noexcept
{
    return cell.cold_state != nullptr && looks_cancelled(cell);
}

// Returns whether an awaited operation may complete without suspending. Each call uses up one
// message of the turn's budget.
inline bool may_continue(Cell& cell) noexcept
{
    return spend_message(cell) && cell.signal_list.load(std::memory_order_relaxed) == nullptr &&
           !must_cancel(cell);
}

} // namespace detail

/// Hides cancellation from the running task while it exists, so that clean-up code can wait.
class Shield {
public:
    Shield();
    Shield(Shield const&) = delete;
    Shield& operator=(Shield const&) = delete;
    ~Shield();

private:
    detail::Cell* cell_;
};

} // namespace janus
