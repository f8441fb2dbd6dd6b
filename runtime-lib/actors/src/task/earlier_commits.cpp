#include "task/earlier_commits.hpp"

#include "actor/activation.hpp"
#include "actor/cold_state.hpp"
#include "task/until.hpp"

namespace janus::detail {

void mark_earlier_commits(Cell& cell)
{
    if (cell.cold_state != nullptr && cell.cold_state->task_effects != nullptr) {
        cell.cold_state->task_effects->mark_earlier_commits(cell);
    }
}

EarlierCommits state_of_earlier_commits(Cell const& cell) noexcept
{
    ColdState const* const cold_state = cell.cold_state;
    if (cold_state != nullptr && cold_state->task_effects != nullptr) {
        return cold_state->task_effects->earlier_commits();
    }
    // A grain whose commit fails is ended by its turn.
    bool const is_pending = cold_state != nullptr && cold_state->grain != nullptr &&
                            cold_state->grain->has_unstored_turns();
    return is_pending ? EarlierCommits::pending : EarlierCommits::stored;
}

Task<> wait_for_earlier_commits(WaitsFor what)
{
    Cell& cell = current_cell();
    mark_earlier_commits(cell);
    auto storing =
        until([&cell] { return state_of_earlier_commits(cell) != EarlierCommits::pending; },
              no_deadline, what);
    co_await storing;
    if (state_of_earlier_commits(cell) == EarlierCommits::failed) {
        throw Cancelled();
    }
}

} // namespace janus::detail
