#pragma once
// ChildRecord holds what a supervisor knows about one child. A pending restart is part of the
// record rather than a timer of its own, so that it cannot get lost. Times are in milliseconds of
// the runtime's clock.

#include <algorithm>
#include <compare>
#include <cstdint>
#include <limits>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include <janus/detail/message/address.hpp>
#include <janus/detail/supervision/child_spec.hpp>
#include <janus/reply.hpp>

namespace janus::detail {

class SupervisionTable;

// The start order of children. It follows the declaration, and the members of a pool share the
// pool's position.
struct ChildOrder {
    std::size_t position = 0;
    std::uint64_t number = 0;
    friend auto operator<=>(ChildOrder, ChildOrder) = default;
};

struct ChildRecord {
    enum class State : std::uint8_t {
        down,     // no incarnation
        starting, // on_start has not returned
        running,
        stopping // has been asked to stop
    };
    static constexpr std::int64_t never = std::numeric_limits<std::int64_t>::max();

    ChildRecord(ChildSpec how, ChildOrder rank) : spec(std::move(how)), order(rank) {}

    ChildSpec spec;
    ChildOrder const order;
    bool is_member = false;                  // the child belongs to a pool
    Address address;                         // the child's cell, which survives restarts
    Address grain;                           // the grain that the child represents, if any
    std::shared_ptr<SupervisionTable> inner; // the child's children, if it is a supervisor
    State state = State::down;

    bool planned = false;                 // a start is pending
    bool in_group = false;                // part of a group start, until the child has started
    bool ended = false;                   // the child will not be restarted
    bool stop_ordered = false;            // `stop_child` or `stop` was called for the child
    std::int64_t due = 0;                 // when the pending restart is due
    std::int64_t limit = never;           // the deadline for starting or stopping; set by Deadlines
    std::int64_t lone_restart_at = never; // `due`, unless a group restarts; set by Deadlines
    std::int64_t started = -1;            // when this incarnation finished starting, or -1
    std::int64_t row = 0;                 // counts consecutive restarts, for the backoff
    std::int64_t last_delay = 0;
    std::int64_t restarts = 0;
    std::uint64_t node_losses_at_start = 0; // see NodeLosses
    Option<ExitReason> last_exit;

    Reply<Address> start_waiter;
    std::vector<Reply<void>> stop_waiters;

    bool is_alive() const { return state != State::down; }
    bool is_grain() const { return grain.cell != nullptr; }
    // Returns true for a transient child that has ended normally. Only a restart of its group
    // starts it again.
    bool is_dormant() const
    {
        return ended && !stop_ordered && !is_member &&
               spec.restart_policy() == Restart::transient && last_exit.is_some() &&
               !last_exit->is_abnormal();
    }
};

// Orders children by one time in their records, so that a supervisor need not visit the others.
class Deadlines {
public:
    explicit Deadlines(std::int64_t ChildRecord::* field) : field_(field) {}

    // Changes the child's field. `never` removes the child.
    void set(ChildRecord& child, std::int64_t time)
    {
        entries_.erase({std::exchange(child.*field_, time), child.order});
        if (time != ChildRecord::never) {
            entries_.emplace(time, child.order);
        }
    }
    std::int64_t earliest() const
    {
        return entries_.empty() ? ChildRecord::never : entries_.begin()->first;
    }
    // Returns the children whose time has come, in start order.
    std::vector<ChildOrder> reached(std::int64_t now) const
    {
        std::vector<ChildOrder> found;
        for (auto next = entries_.begin(); next != entries_.end() && next->first <= now; ++next) {
            found.push_back(next->second);
        }
        std::ranges::sort(found);
        return found;
    }

private:
    std::int64_t ChildRecord::* field_;
    std::set<std::pair<std::int64_t, ChildOrder>> entries_;
};

} // namespace janus::detail
