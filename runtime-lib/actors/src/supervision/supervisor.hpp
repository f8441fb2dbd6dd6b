#pragma once
// The state machine of a supervisor, and its records of the children.

#include <algorithm>
#include <compare>
#include <cstdint>
#include <limits>
#include <list>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/timer.hpp>
#include <janus/detail/supervision/child_spec.hpp>
#include <janus/reply.hpp>
#include <janus/supervisor.hpp>
#include <janus/tracing.hpp>

#include "actor/signals.hpp"
#include "supervision/restart_policy.hpp"
#include "supervision/supervision_tree.hpp"

namespace janus::detail {

// ChildRecord holds what a supervisor knows about one child. A pending restart is part of the
// record rather than a timer of its own, so that it cannot get lost. Times are in milliseconds of
// the runtime's clock.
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

// The error of start_child for an unknown pool.
inline constexpr char const* no_such_child = "no_such_child";

// SupervisorBody is the state machine that runs in a supervisor's cell. Events, such as a child's
// start or exit, a timer or a command, only update the child records. `advance` then takes the next
// step. Children that restart together form a group, and there is at most one group at a time.
// No event of one child visits all the others, because a pool may have millions of members.
class SupervisorBody final : public SignalBody {
public:
    SupervisorBody(Cell& cell, std::unique_ptr<Supervisor> supervisor, std::string_view name);
    ~SupervisorBody() override;

    std::string_view name() const noexcept override { return name_; }
    SupervisorBody* as_supervisor() noexcept override { return this; }
    Turn begin() override;
    Turn handle(std::unique_ptr<Signal> signal) override;
    bool has_work() noexcept override;
    Turn work() override;
    // The arguments of a child may panic when `begin` evaluates them.
    void on_crash(Error const&) override { crash_owner(); }

    std::shared_ptr<SupervisionTable> const& table() const { return table_; }
    // A nested supervisor uses a table that its parent owns, so that references to the table
    // survive its restarts.
    void use_table(std::shared_ptr<SupervisionTable> table)
    {
        table_ = std::move(table);
        table_->clear();
    }
    // The waiter gets its reply when all children have started.
    void set_start_waiter(Reply<void> waiter) { start_waiter_ = std::move(waiter); }

    // These commands run in the supervisor's own turn, and `work` completes them.
    void on_stop_command(Address whom, Reply<void> waiter); // `whom` may be a child
    void on_stop_child_command(String const& id, Reply<void> waiter);
    void on_start_child_command(String const& id, std::shared_ptr<Factory const> factory,
                                Reply<Address> waiter);

private:
    using State = ChildRecord::State;

    ChildRecord* find(Address address) noexcept;
    void stop_permanently(ChildRecord& child, Reply<void> waiter);
    std::int64_t now() const noexcept;
    bool is_root() noexcept;

    // Events
    void reset_start_limit(Signal const& signal);
    void report_start_progress(Signal::Kind kind);
    void child_started(ChildRecord& child);
    void child_exited(ChildRecord& child, ExitReason const& reason);
    void child_failed(ChildRecord& child, ExitReason const& reason, bool was_starting);
    void child_is_gone(ChildRecord& child, bool by_itself);
    void handle_early_exits();
    void plan_restart(ChildRecord& child);
    void plan_group(ChildRecord const& crashed);
    void announce_restart(ChildRecord const& child);
    void give_up(std::string_view why, ChildRecord const& child);
    void crash_owner();
    void begin_stopping(ExitReason reason);
    static void announce_stop_of(ChildRecord const& child);

    // Steps
    Turn advance();
    bool stop_some();
    bool start_group();
    void start(ChildRecord& child);
    ReplySlot* cause_of(ChildRecord const& child) const noexcept;
    void stop(ChildRecord& child);
    void enforce_limits(std::int64_t time);
    Turn finish();
    void discard(ChildRecord& child);
    void kill_children() noexcept;
    void children_have_started();

    // Bookkeeping
    ChildRecord& add_child(ChildSpec spec, std::size_t position);
    ChildRecord& insert_child(ChildSpec spec, std::size_t position);
    // Updates the indexes and the table. Call it after each change of the record.
    void publish(ChildRecord& child);
    void index(ChildRecord& child);
    // Gives the child a new cell, in the phase `down`.
    void allocate_cell(ChildRecord& child);
    void describe(ChildRecord& child);
    void remove_ended_members();
    void update_pending();
    void arm_timer(std::int64_t time);
    void show_rules(SimulationObserver& sim_observer, Intensity intensity) const;
    void trace(TraceEvent::Kind kind, ChildRecord const* child = nullptr,
               ExitReason const* reason = nullptr, std::string_view text = {}) const noexcept;

    std::unique_ptr<Supervisor> supervisor_;
    std::string_view const name_; // static, because traces outlive the supervisor
    Strategy strategy_{};
    Backoff backoff_;
    AutoShutdown auto_shutdown_{};
    IntensityWindow intensity_{Intensity{}};
    NodeLosses node_losses_;
    struct Pool {
        ChildSpec spec;
        std::size_t position;
    };
    std::vector<Pool> pools_;
    std::map<ChildOrder, ChildRecord> children_;

    // These are the indexes of `children_`.
    std::unordered_map<Cell const*, ChildRecord*> by_cell_; // the children that have not ended
    std::size_t significant_children_ = 0;                  // the number that have not ended
    Deadlines limits_{&ChildRecord::limit};
    Deadlines lone_restarts_{&ChildRecord::lone_restart_at};
    std::set<ChildOrder> group_;
    // The live children that must end before the group starts, or before the supervisor ends.
    std::set<ChildOrder> to_stop_;       // have not been told yet
    std::set<ChildOrder> being_stopped_; // have been told
    std::vector<ChildOrder> ended_members_;

    std::uint64_t next_number_ = 0;
    std::shared_ptr<SupervisionTable> table_ = std::make_shared<SupervisionTable>();

    // An exit of a child during the initial start. It is handled once all children have started.
    struct EarlyExit {
        ChildOrder child;
        ExitReason reason;
    };
    std::vector<EarlyExit> early_exits_;

    std::vector<std::unique_ptr<Signal>> early_signals_; // signals that arrived before `begin`
    bool begun_ = false;
    bool initial_ = true; // the children are being started for the first time
    bool stopping_ = false;
    bool dirty_ = false;   // `advance` needs to run
    bool pending_ = false; // the runtime counts this supervisor as pending work
    std::int64_t group_due_ = 0;
    ExitReason exit_reason_;
    // The stops of the trees that the owner's earlier incarnations have left. No child starts
    // before they have ended, because their children may hold the same names, files and ports.
    std::list<Stopping> predecessors_;
    Timer timer_;
    Reply<void> start_waiter_;
    std::vector<Reply<void>> stop_waiters_;
};

} // namespace janus::detail
