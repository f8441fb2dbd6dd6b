#pragma once
// TurnIsolation keeps the changes of a grain's atomic turn apart from those of its older tasks, so
// that undoing the turn leaves theirs alone. Only the grain and the tasks in its strand use it.

#include <cstdint>
#include <functional>
#include <optional>

#include <janus/detail/message/cell.hpp>

namespace janus::detail {

class TurnIsolation {
public:
    /// Says who has made the uncommitted changes, if there are any.
    enum class Writer : std::uint8_t { turn, older_tasks, both };

    /// `has_changes` returns whether the grain's state differs from its last commit.
    TurnIsolation(Cell& grain, std::function<bool()> has_changes)
        : grain_(grain), has_changes_(std::move(has_changes))
    {}

    /// Called before an older task runs. Returns false if it must pause until the grain has run.
    bool admit_older_task(bool can_pause);
    /// Does the same for the handler, or for a task that the turn has started.
    bool admit_turn(bool can_pause);
    /// Called whenever the handler waits. Returns true if the grain must now commit the changes,
    /// none of which belongs to the turn.
    bool take_older_changes();

    Writer writer() const { return writer_; }

private:
    bool may_hold_older_tasks();

    Cell& grain_;
    std::function<bool()> has_changes_;
    std::optional<std::int64_t> first_pause_; // in elapsed milliseconds
    Writer writer_ = Writer::turn;
};

} // namespace janus::detail
