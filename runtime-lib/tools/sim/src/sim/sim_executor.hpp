#pragma once
// The executor of a simulated world. It runs all nodes on one thread in virtual time, in an order
// that the seed determines, and condenses the run into a digest.

#include <atomic>
#include <cstdint>
#include <exception>
#include <functional>
#include <map>
#include <string_view>
#include <vector>

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/cell.hpp>
#include <janus/seams.hpp>

#include "actor/turn.hpp"
#include "seams/threads.hpp"
#include "sim/faults/sim_faults.hpp"
#include "sim/seeded_random.hpp"
#include "sim/timeline.hpp"

namespace janus::detail {

class World;

/// SimEvents condenses a simulated run into a digest. Equal runs have equal digests in every build.
class SimEvents {
public:
    /// Records a turn, and the case of the message that the turn receives, if any.
    void turn(std::int64_t nanoseconds, std::size_t node, std::uint32_t actor,
              std::string_view message_case) noexcept;
    /// Records a line of the log or of the program's output.
    void line(std::string_view text) noexcept { mix(text); }

    std::uint64_t digest() const noexcept { return digest_; }
    std::uint64_t turns() const noexcept { return turns_; }

private:
    void mix(std::uint64_t value) noexcept;
    void mix(std::string_view text) noexcept;

    std::uint64_t digest_ = 0xCBF29CE484222325U;
    std::uint64_t turns_ = 0;
};

/// ReadyOrder chooses which ready actor runs next. Odd seeds choose uniformly. Even seeds run the
/// actor with the highest random priority and lower the running actor's priority at a few points,
/// which finds schedules that a uniform choice rarely produces. Priorities are redrawn periodically
/// so that no actor starves. The order depends only on the seed and on the actors' numbers, never
/// on addresses. Seed 0 runs actors in the order in which they became ready.
class ReadyOrder {
public:
    explicit ReadyOrder(std::uint64_t seed);

    bool is_empty() const noexcept { return ready_.empty(); }
    void add(Cell& cell, std::size_t node = 0);
    Cell& take();
    /// Removes and returns all ready cells of one node.
    std::vector<Cell*> remove(std::size_t node);

private:
    struct Entry {
        std::uint64_t priority;
        Cell* cell;
        std::size_t node;
        friend bool operator<(Entry const& a, Entry const& b) { return a.priority < b.priority; }
    };

    // Returns an id that is the same in every run of a seed. On the first node it is the actor's
    // number.
    static std::uint64_t identity_of(Entry const& entry) noexcept;
    std::uint64_t priority_of(Entry const& entry) const noexcept;

    std::uint64_t const seed_;
    SeededRandom random_;
    bool const in_order_;
    bool const by_priority_;
    std::uint64_t added_ = 0;
    std::uint64_t round_ = 0;
    std::uint64_t taken_ = 0;
    std::uint64_t next_change_ = 0;
    std::uint64_t lowered_ = 0; // the actor with the lowest priority
    std::vector<Entry> ready_;  // a heap if `by_priority_` is set
};

/// A LockstepThread lets code that blocks its thread, such as `Node::stop`, run beside a
/// simulation. The code gets a thread of its own, but that thread and the simulator's never run at
/// the same time, so the run stays deterministic.
class LockstepThread {
public:
    /// The function begins to run at the first `try_finish`.
    explicit LockstepThread(std::function<void()> function);
    /// Unwinds the function if it is still waiting.
    ~LockstepThread();
    LockstepThread(LockstepThread const&) = delete;
    LockstepThread& operator=(LockstepThread const&) = delete;

    /// Runs the function until it has to wait, and returns whether it has ended. Passes on the
    /// function's exception. Call it between two turns.
    bool try_finish();

    /// Returns the object whose function is running on this thread, or null.
    static LockstepThread* of_this_thread() noexcept;
    /// Lets the simulation continue until `is_ready` returns true. Only the function may call it.
    void wait_until(std::function<bool()> is_ready);

private:
    enum class State : std::uint8_t { waiting, running, unwinding, ended };

    void run(std::function<void()> const& function);
    void set_state(State state);
    void block_while(State state);
    void await_resumption();

    std::atomic<State> state_{State::waiting};
    EventCount changes_;
    std::function<bool()> is_ready_ = [] { return true; };
    std::exception_ptr failure_;
    pthread_t const thread_;
};

struct SimLimits {
    /// The program is asked to end after this time.
    std::int64_t milliseconds = INT64_MAX / 1'000'000;
    std::uint64_t turns = UINT64_MAX; ///< The executor panics after this many turns.
};

/// Returns whether the cell is a peer or the scan for reminders, which run even in an idle program.
bool is_housekeeping(Cell const& cell) noexcept;

/// SimExecutor runs the nodes of a simulated world on one thread in virtual time, in an order that
/// the seed determines, and injects rare but legal events. Time advances when nothing can run. With
/// several nodes it sometimes also advances between turns, so that messages can arrive while actors
/// are busy.
class SimExecutor final : public Executor {
public:
    /// With seed 0, actors run whole turns in the order in which they became ready. Each turn is
    /// recorded in `events`. The clock and `events` must outlive the executor.
    explicit SimExecutor(ManualClock& clock, std::uint64_t seed = 0, FaultKinds const& faults = {},
                         SimLimits limits = {}, SimEvents* events = nullptr);

    void ready(Runnable& runnable) noexcept override;
    bool run_until(bool (*done)(void*), void* context, std::int64_t due_nanoseconds) override;
    /// Runs the nodes until `is_done()` is true. Returns false if the time is up before that.
    template <class Condition> bool run_until(Condition is_done, std::int64_t due_nanoseconds)
    {
        return run_until([](void* call) { return (*static_cast<Condition*>(call))(); }, &is_done,
                         due_nanoseconds);
    }
    bool others_are_idle(Scheduler const& asking) noexcept override;

    Timeline& timeline() noexcept { return timeline_; }
    /// Assigns the next node number. A node that was not added gets its number when it first has
    /// something to run.
    void add(Runtime& runtime) { node_of(&runtime); }
    /// A frozen node runs no turns, while time passes and messages arrive for it.
    void freeze(std::size_t node);
    void thaw(std::size_t node);
    /// Returns whether no node, frozen or not, has anything to run.
    bool is_quiet() const noexcept;
    /// Runs `call` once, as soon as `is_quiet()` is true.
    void when_quiet(std::function<void()> call) { when_quiet_ = std::move(call); }
    /// Sets the observer for nodes that have none of their own. It must outlive the executor.
    void observe_with(Observer& observer) { observer_ = &observer; }
    void before_each_turn(std::function<void(Cell&)> call) { before_turn_ = std::move(call); }
    void after_each_turn(std::function<void()> call) { after_turn_ = std::move(call); }
    /// A cell for which `is_halted` returns true before a turn never runs again.
    void halt_if(std::function<bool(Cell&)> is_halted) { is_halted_ = std::move(is_halted); }
    /// Discards everything that a crashed node was about to run.
    void forget(Runtime const* runtime);
    /// Returns whether the time limit expired while no actor was waiting in `cluster::run()`.
    bool was_cut_off() const noexcept { return cut_off_; }
    SimLimits const& limits() const noexcept { return limits_; }
    /// Returns when a cell last ran that does more than housekeeping.
    Duration last_program_turn() const noexcept { return last_program_turn_; }

    World* world = nullptr; ///< The owner of this executor, if it belongs to a world.
    /// Rebalancing multiplies all loads by this, so that a test gets a high load from few turns.
    std::uint32_t load_factor = 1;

private:
    std::size_t node_of(Runtime const* runtime);
    TurnLimits next_limits();
    bool run_one();
    void run_and_sample(Cell& cell, TurnLimits limits);
    std::int64_t next_event() const noexcept;
    bool let_time_pass(std::int64_t limit);
    void advance_to(std::int64_t nanoseconds);
    void let_bytes_arrive();
    bool check_idle() noexcept;
    bool has_end_waiter() noexcept;
    bool end_program() noexcept;
    void record(Cell const& cell, std::size_t node);

    ManualClock& clock_;
    Timeline timeline_;
    SimEvents* const events_;
    bool const has_whole_turns_;
    std::uint64_t turns_ = 0;
    SeededRandom random_;
    ReadyOrder order_;
    FaultKinds const faults_;
    SimLimits const limits_;
    std::vector<Runtime*> nodes_;                      // null once crashed
    std::map<std::size_t, std::vector<Cell*>> frozen_; // ready cells of each frozen node
    std::function<void()> when_quiet_;
    std::function<void(Cell&)> before_turn_;
    std::function<void()> after_turn_;
    std::function<bool(Cell&)> is_halted_;
    Observer* observer_ = nullptr;
    Address last_; // the cell of the previous turn
    Duration last_program_turn_;
    bool has_requested_end_ = false;
    bool cut_off_ = false;
};

} // namespace janus::detail
