#pragma once
// Runtime holds what all cells of one node share. `ActorSystem` is its public interface. Higher
// layers attach objects to it, so that they can be reached from any cell. Any thread may use a
// member unless it says otherwise.

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/cell.hpp>
#include <janus/detail/message/reply_slot.hpp>
#include <janus/list.hpp>
#include <janus/seams.hpp>
#include <janus/setting_values.hpp>
#include <janus/string.hpp>

#include "message/lost_messages.hpp"
#include "message/mailbox/mailbox_admission.hpp"
#include "message/mailbox/overload_report.hpp"
#include "message/node_variables.hpp"
#include "message/observation/handler_ages.hpp"
#include "message/observation/metric_handles.hpp"
#include "message/slots.hpp"
#include "observe/log_line.hpp"
#include "observe/metrics.hpp"
#include "scheduler/scheduler.hpp"
#include "scheduler/strand.hpp"
#include "seams/planted_bugs.hpp"

namespace janus::detail {

class ActorLife;
class GrainDirectory;
class NodeDirectory;
class Observer;
struct RecentEvents;
class RemoteActors;
class SpanRecorder;
class TurnSamples;
struct SpanSettings;

class Runtime final : public Scheduler {
public:
    struct Settings : Scheduler::Settings {
        bool observe = false;                // count what actors do
        SpanSettings const* spans = nullptr; // null turns tracing off
        std::int64_t memory_limit_bytes = 0;
    };

    Runtime(Settings const& settings, ActorLife& life);
    ~Runtime();

    std::int64_t const memory_limit_bytes; // of the whole process

    // Blocks a thread that is not a worker; see `Scheduler::block_until`.
    bool block_until(std::function<bool()> const& done, std::int64_t due_milliseconds);

    // -- cells
    bool is_main(Runnable const& runnable) const noexcept override;
    bool is_alike(Runnable const& a, Runnable const& b) const noexcept override;
    Cell& allocate_cell();
    // Allocates a cell that no actor of this node has used, so that no stale reference points to
    // it.
    Cell& allocate_unused_cell(std::uint32_t number);
    void release_cell(Cell& cell) noexcept;
    // Releases a grain's cell after a delay, because references to the grain stay valid.
    void release_cell_later(Cell& cell) noexcept;
    // Calls `visit` for each cell of this runtime, dead ones included.
    void for_each_cell(std::function<void(Cell&)> const& visit);
    // Returns up to `limit` cells from `cursor` on, and advances the cursor. A cursor starts at 0,
    // and returns to 0 after the last cell.
    std::vector<Cell*> next_cells(std::size_t& cursor, std::size_t limit);

    // Returns a Pid number for an actor that has no cell yet.
    std::uint32_t new_number() noexcept
    {
        return next_number_.fetch_add(1, std::memory_order_relaxed);
    }
    // Returns a unique number for a monitor or an end marker.
    std::uint64_t new_monitor() noexcept
    {
        return next_monitor_.fetch_add(1, std::memory_order_relaxed);
    }

    // -- senders that wait for capacity in a mailbox
    void add_waiting_sender(Address target, Cell& sender);
    bool is_waiting_sender(Cell const& target, Cell const& sender) noexcept;
    /// Returns the actor for whose capacity the sender is waiting, or an empty address.
    Address awaited_by(Cell const& sender) noexcept;
    /// Records a paused sender for which `caller` waits, until `wake_paused_callees`.
    void add_paused_callee(Cell const& caller, Cell& sender);
    void wake_paused_callees(Cell const& caller) noexcept;
    /// Works like `is_waiting_sender` for a sender with several targets, but takes linear time.
    bool has_waiting_sender(Cell& target, Cell const& sender) noexcept;
    void release_waiting_senders(Cell& target) noexcept;

    Random& random() noexcept { return *random_; }
    Tracer* tracer() noexcept { return tracer_; }             // usually null
    Observer* observer() noexcept { return observer_.get(); } // usually null
    Faults* faults() noexcept { return faults_; }             // null outside simulations
    SimulationObserver* sim_observer() noexcept
    {
        return sim_observer_;
    } // null outside simulations
    bool should_inject(Faults::Site site) noexcept
    {
        return faults_ != nullptr && faults_->should_inject(site);
    }
    bool should_inject(PlantedBug bug) noexcept
    {
        return has_planted_bugs && planted_bugs_ != nullptr && planted_bugs_->should_inject(bug);
    }
    /// Excuses an assertion that would end a test before its checks have found a planted bug.
    bool has_planted_bug() const noexcept
    {
        return planted_bugs_ != nullptr && planted_bugs_->has_bug();
    }
    ActorLife& life() noexcept { return life_; }
    Output& output() noexcept { return output_; }
    FileSystem& files() noexcept { return files_; }

    // Is true until the node begins to serve. Only Node changes it, and the change wakes no cell.
    std::atomic<bool> is_starting{false};

    // -- the end of the program (`cluster.run()`)
    // Makes the exit code 1. The caller also requests the end.
    void root_failed() noexcept;
    void request_end() noexcept;
    bool is_ending() const noexcept { return ending_.load(std::memory_order_acquire); }
    // Returns whether the program was told to end while no cell was waiting in `cluster.run()`.
    bool must_cancel_main() const noexcept { return cancel_main_.load(std::memory_order_acquire); }
    // Wakes `cell` when `is_ending` becomes true. Check `is_ending` again after this call.
    void wait_for_end(Cell& cell);
    bool has_end_waiter() noexcept;
    bool has_root_failed() const noexcept { return root_failed_.load(std::memory_order_acquire); }

    /// Returns the object of type `T` that a higher layer has put into `slots`. It must exist.
    template <class T> T& get() const noexcept
    {
        T* const object_of_linked_component = find<T>();
        JANUS_ASSERT(object_of_linked_component != nullptr);
        return *object_of_linked_component;
    }
    /// Returns the object of type `T` in `slots`, or null if there is none.
    template <class T> T* find() const noexcept { return slots.find<T>(); }

    // -- interfaces on the path of a message, which higher layers implement and set once
    GrainDirectory* grains = nullptr;
    NodeDirectory* nodes = nullptr;        // null unless the process has links to others
    RemoteActors* remote_actors = nullptr; // null if `nodes` is

    ProgramTypes const* types = nullptr; // null if the node has all types of the process
    List<String> arguments;
    SettingValues settings;
    std::atomic<LogLevel> log_level{LogLevel::info}; // the minimum level of janus::log
    LogFormat log_format = LogFormat::untimed;
    Metrics metrics{&warn_about_metric};
    std::shared_ptr<SpanRecorder> spans; // null unless the node is tracing
    // Receives the samples of turns for rebalancing. While it is null, no turn is sampled.
    std::atomic<TurnSamples*> turn_samples{nullptr};
    // These two serve the dashboard, and are null on a node that no dashboard can reach.
    std::atomic<TurnSamples*> dashboard_samples{nullptr};
    std::atomic<RecentEvents*> recent_events{nullptr};

    // -- overload
    MailboxAdmission mailbox_admission;
    HandlerAges handler_ages;
    OverloadReport overload{*this};
    LostMessages lost_messages;
    // A shard of the store that is too far behind has a cell that stands for it as a full mailbox,
    // for which the senders to inactive grains wait. This is one such cell, or null without any.
    std::atomic<Cell*> congested_store{nullptr};

    Slots slots;        // the objects that it owns outlive all actors and module-level variables
    Net* const sockets; // null selects real sockets

    NodeVariables variables;
    // The strand of `main` and all other users of module-level variables.
    StrandRef const shared_variables{new Strand(*this)};

    // -- idleness (`cluster.idle()`). Pending work is in no cell, such as a commit or a restart
    // delay.
    void begin_pending() noexcept { pending_.fetch_add(1, std::memory_order_relaxed); }
    void end_pending() noexcept;
    std::int64_t pending() const noexcept override { return pending_.load(); }
    // Wakes `cell` when the node is idle; see `check_idle`.
    void wait_for_idle(Cell& cell);
    bool is_idle_wanted() const noexcept { return idle_wanted_.load(); }
    bool check_idle() noexcept;
    // Returns whether this node has no runnable, busy or pending work.
    bool is_idle() noexcept;

    void wake_waiting(Runnable* const* first, std::uint32_t count) noexcept override;
    void report_stuck_turn(StuckTurn const& turn) override;

private:
    // Moves all of the worker's free cells except the newest `kept` to the shared list.
    void share_free_cells(Worker& worker, std::uint32_t kept) noexcept;
    void run_turns(Worker& worker) override;
    void went_idle() noexcept override;
    bool no_cell_is_busy() noexcept;
    // Returns false if no cell was waiting.
    bool wake_run_waiters() noexcept;

    ActorLife& life_;
    RealRandom real_random_;
    Random* random_;
    Tracer* const tracer_;
    Faults* const faults_;
    PlantedBugs* const planted_bugs_ = dynamic_cast<PlantedBugs*>(faults_);
    SimulationObserver* const sim_observer_;
    Output& output_;
    FileSystem& files_;
    std::unique_ptr<Observer> observer_;

    std::atomic<bool> root_failed_{false};
    std::atomic<bool> ending_{false};
    std::atomic<bool> cancel_main_{false};
    std::atomic<std::uint32_t> next_number_{1};
    std::atomic<std::uint64_t> next_monitor_{1};
    std::atomic<std::int64_t> pending_{0};

    Lock cells_lock_;
    std::vector<Cell*> cells_;
    // The cells from `release_cell_later`, each with the time at which it may be reused.
    std::deque<std::pair<Cell*, std::int64_t>> retired_;
    Runnable* free_cells_ = nullptr; // in addition to the workers' own free lists

    Lock waiting_senders_lock_;
    std::unordered_map<Cell*, std::vector<Cell*>> waiting_senders_;      // by target
    std::unordered_map<Cell const*, Address> last_waited_for_;           // by sender
    std::unordered_map<Cell const*, std::vector<Cell*>> paused_callees_; // by caller

    Lock idle_lock_;
    std::vector<Cell*> idle_waiters_;
    std::vector<Cell*> run_waiters_;
    std::atomic<bool> idle_wanted_{false};
};

} // namespace janus::detail
