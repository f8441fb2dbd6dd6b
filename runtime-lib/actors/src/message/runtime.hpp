#pragma once
// What all cells of one node share, and the interfaces through which the higher layers extend it.

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/cell.hpp>
#include <janus/detail/message/reply_slot.hpp>
#include <janus/list.hpp>
#include <janus/seams.hpp>
#include <janus/setting_values.hpp>
#include <janus/string.hpp>
#include <janus/values/errors/exit_reason.hpp>

#include "message/call_chain.hpp"
#include "message/dead_letter.hpp"
#include "message/mailbox/admission.hpp"
#include "message/mailbox/backpressure.hpp"
#include "message/observation/handler_ages.hpp"
#include "observe/metrics.hpp"
#include "observe/output.hpp"
#include "scheduler/scheduler.hpp"
#include "seams/planted_bugs.hpp"
#include "values/assertion.hpp"

namespace janus {
class WireMessage;
}

namespace janus::detail {

class ActorLife;
class GrainDirectory;
class NodeDirectory;
class Observer;
class RemoteActors;
class SpanRecorder;
class TurnSamples;
struct ActorType;
struct GrainType;
struct RecentEvents;
struct SpanSettings;

/// Slots lets higher layers attach objects to a runtime, which does not know their types. It holds
/// at most one object of each type. Any thread may find an object, but only the thread that starts
/// or destroys the node may add or remove one.
class Slots {
public:
    Slots() = default;
    Slots(Slots const&) = delete;
    Slots& operator=(Slots const&) = delete;
    ~Slots();

    /// Returns the object of type `T`, or null if there is none.
    template <class T> T* find() const noexcept
    {
        std::size_t const index = index_of<T>.load(std::memory_order_relaxed);
        return static_cast<T*>(objects_[index].load(std::memory_order_acquire));
    }
    /// Attaches an object that the caller owns. Null empties the slot.
    template <class T> void set(T* object) noexcept { store(index_of<T>, object); }
    /// Attaches a new object. Such objects are released with the slots, the newest first.
    template <class T, class... Arguments> void emplace(Arguments&&... arguments)
    {
        JANUS_ASSERT(find<T>() == nullptr);
        auto const object = std::make_shared<T>(std::forward<Arguments>(arguments)...);
        owned_.push_back(object);
        set(object.get());
    }

private:
    static constexpr std::size_t max_types = 64; // all components together have about 40

    // A type has the index 0, whose slot stays empty, until any node attaches an object of the
    // type.
    template <class T> static inline std::atomic<std::size_t> index_of{0};

    void store(std::atomic<std::size_t>& index, void* object) noexcept;

    std::array<std::atomic<void*>, max_types + 1> objects_{};
    std::vector<std::shared_ptr<void>> owned_;
};

// ActorLife is the interface through which message delivery calls the actor layer above it. None of
// these calls is on the fast path.
class ActorLife {
public:
    // Runs turns on the worker's thread until that thread must end.
    virtual void run_turns(Runtime& runtime, Worker& worker) = 0;
    // Called in the cell's turn when the stop marker is reached. The actor handles its queued
    // messages and then ends.
    virtual void stop_was_requested(Cell& cell, ExitReason const& reason) noexcept = 0;
    // Returns whether the running actor is ending because it was told to stop, and not by a crash.
    virtual bool is_told_to_stop(Cell const& cell) noexcept = 0;
    // Called when the running actor has overfilled the mailbox of `target`.
    virtual void pause_before_next_message(Cell& sender, Address target) noexcept = 0;
    // Returns `ColdState::blocked_request`. Call it in the cell's turn.
    virtual SharedRequest& blocked_request(Cell& cell) noexcept = 0;
    // Logs a turn that does not end. Call it on another thread than that of the turn.
    virtual void report_stuck_turn(StuckTurn const& turn) = 0;
    // Destroys a remaining actor without running its hooks. Call it after the threads have stopped.
    virtual void abandon(Cell& cell) noexcept = 0;

protected:
    ~ActorLife() = default;
};

// NodeVariables holds the module-level variables of one node; see `janus::node_local`. Any thread
// may look up their addresses, but the code that uses them runs on one strand.
class NodeVariables {
public:
    // The key is the address of the original variable.
    using Copies = std::map<void*, std::unique_ptr<void, void (*)(void*)>>;

    NodeVariables();
    ~NodeVariables();
    NodeVariables(NodeVariables const&) = delete;
    NodeVariables& operator=(NodeVariables const&) = delete;

    // Returns the address of this node's copy, or `variable` if the node uses the original.
    void* place_of(void* variable) const noexcept;
    // Destroys the copies. Call it while the node can still fail the replies that they hold.
    void clear() noexcept { copies_.clear(); }

private:
    bool has_originals_ = false;
    Copies copies_;
};

// ProgramTypes lists the types of one version of a program. A real node has every type that is
// linked into its process. A simulated node may be given such a list instead, so that two versions
// of a program, whose types have the same names, can run side by side in one process.
struct ProgramTypes {
    std::vector<GrainType const*> grains;
    std::vector<WireMessage const*> messages;
    std::vector<ActorType const*> actors = {}; // those that other nodes may start
};

// -- implemented in the folder `observation`

/// Lists the runtime, so that the scripts for gdb find its actors in a process or a core file.
void show_to_debugger(Runtime const& runtime);
void hide_from_debugger(Runtime const& runtime) noexcept;
/// Logs a warning about a metric, on the node of the running actor if there is one.
void warn_about_metric(std::string_view line);

/// Makes histograms remember the sampled spans in which they are updated.
void record_exemplars() noexcept;

// -- the runtime

// Runtime holds what all cells of one node share. `ActorSystem` is its public interface. Higher
// layers attach objects to it, so that they can be reached from any cell. Any thread may use a
// member unless it says otherwise.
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

    // -- seams, observers and the start of the node

    Random& random() noexcept { return *random_; }
    Tracer* tracer() noexcept { return tracer_; }             // usually null
    Observer* observer() noexcept { return observer_.get(); } // usually null
    Faults* faults() noexcept { return faults_; }             // null outside simulations
    SimulationObserver* sim_observer() noexcept { return sim_observer_; } // null like `faults`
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
    void root_failed() noexcept { root_failed_.store(true, std::memory_order_release); }
    // Ends `cluster.run()`, or cancels `main` if no cell is waiting there.
    void request_end() noexcept;
    bool is_ending() const noexcept { return ending_.load(std::memory_order_acquire); }
    // Returns whether the program was told to end while no cell was waiting in `cluster.run()`.
    bool must_cancel_main() const noexcept { return cancel_main_.load(std::memory_order_acquire); }
    // Wakes `cell` when `is_ending` becomes true. Check `is_ending` again after this call.
    void wait_for_end(Cell& cell);
    bool has_end_waiter() noexcept;
    bool has_root_failed() const noexcept { return root_failed_.load(std::memory_order_acquire); }

    // -- the objects of higher layers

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
    std::atomic<bool> is_memory_exhausted{false}; // set by the MemoryGuard of the grains
    NodeDirectory* nodes = nullptr;               // null unless the process has links to others
    RemoteActors* remote_actors = nullptr;        // null if `nodes` is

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
    LimitedWarnings failed_activations{log(), "failed activation"};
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
    // Wakes the cells of `wait_for_idle` if the node is idle, and returns whether it woke any.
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
