#pragma once
// GrainActivation: one grain as this process knows it. It stays while incarnations come and go,
// holds back what a turn sends until its state is stored, and puts the grain to sleep when it is
// idle. All but the constructor runs in the turns of the grain's own cell.

#include <atomic>
#include <cstdint>
#include <exception>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <janus/detail/actor/activation.hpp>
#include <janus/detail/actor/actor_body.hpp>
#include <janus/detail/memory/memory_pool.hpp>
#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/message/address.hpp>
#include <janus/detail/message/cell.hpp>
#include <janus/option.hpp>
#include <janus/values/ask_error.hpp>
#include <janus/values/time_values.hpp>

namespace janus {

class OldState;
class StateReader;
class StateWriter;
struct StoreFailure;
struct StoreRow;
struct StoreWrite;
enum class Unknown : std::uint8_t;

// Why an activation ends, as on_deactivate is told.
enum class DeactivationReason : std::uint8_t { idle, memory, requested, shutdown, migrating };

// When the state of a grain is stored (`@persist`).
enum class Persist : std::uint8_t { turn, interval, deactivate, manual, never };

namespace detail {

class Call;
class CommitQueue;
class GrainHost;
class GrainRoute;
class ReminderAlarm;
class StateParts;
enum class Moment : std::uint8_t;
class GrainActivation;
struct GrainLoad;
struct Hibernation;

// The runtime's description of a grain class.
struct GrainType {
    std::string_view name;
    std::uint32_t revision;
    std::int64_t idle_timeout_ms;
    Persist persist;
    std::int64_t persist_interval_ms;
    Unknown unknown; // stored fields that the program does not know
    std::span<std::string_view const> former_names;
    Body* (*make_body)(Cell&, GrainActivation&, std::string const& key);
    // The key as people write it, `("ann")`; empty if it is none of this type.
    std::string (*key_text)(std::string const& key);
    ActorKind const* kind;
    std::span<std::string_view const> capabilities; // that its node must offer
    bool can_migrate;                               // all that it must keep is in its row
    bool has_transient;                             // fields that begin anew when it wakes
    bool hibernates; // between messages its object is all that it has
    bool has_reminder_hook;
};

// The body of an activation, as the activation sees it.
class Grain : public Body {
public:
    explicit Grain(GrainActivation& activation);
    ~Grain() override;
    Grain(Grain const&) = delete;
    Grain& operator=(Grain const&) = delete;

    // Makes the object anew, with its initial state.
    virtual void construct() = 0;
    virtual void encode(StateWriter& writer) const = 0;
    virtual void show(StateParts& parts) = 0;
    virtual void decode(StateReader& reader) = 0;
    /// Runs the hook and then `complete_reminder`. The type must have the hook.
    virtual Behaviour on_reminder(String name, Timestamp at) = 0;
    // Takes over what still fits of the state of an older revision.
    virtual void adopt(OldState const& old) = 0;
    // Runs the step of `migrate` that begins at the revision and says where it led; 0: there is
    // none.
    virtual std::uint32_t migrate(std::uint32_t revision, OldState const& old) = 0;

    GrainActivation& activation() { return *activation_; }
    // Null while it hibernates.
    void set_activation(GrainActivation* activation);

private:
    virtual void open_mailbox(Cell& cell) = 0;

    GrainActivation* activation_;
};

class GrainActivation final : public Pooled, public Activation {
public:
    // The key outlives the activation.
    GrainActivation(GrainHost& host, GrainType const& type, std::string const& key, Cell& cell);
    ~GrainActivation() override;
    GrainActivation(GrainActivation const&) = delete;
    GrainActivation& operator=(GrainActivation const&) = delete;

    // Before its first turn.
    void resume(std::unique_ptr<Hibernation> kept);

    // -- for the turn, see Activation
    Step try_activate() override;
    bool try_release() override;
    bool hibernate() override;
    Step before_wait(Wait wait) override;
    bool begin_interleaved() noexcept override;
    void end_interleaved(bool untouched) noexcept override;
    bool has_unstored_turns() const noexcept override;
    std::exception_ptr failure() const override;
    Behaviour fire_reminder() override;
    void ended(Phase phase, ExitReason const& reason) override;
    EffectBuffer* effects() override;

    // -- for its incarnation
    void begin_load();
    bool is_loaded() const;
    // Throws what the messages that woke the grain are answered with.
    void check_loaded();
    void restore(Grain& grain);
    void activated();
    void deactivated();
    void complete_reminder();
    DeactivationReason end_reason() const;
    // The node that it is leaving for.
    Option<String> destination() const;
    // The fields tagged `Session.Replicated`, from one activation to the next; null if the grain
    // has slept for half an hour.
    void keep_session(std::shared_ptr<void const> fields);
    std::shared_ptr<void const> session() const;
    void attach(Grain& grain);
    void detach() noexcept;

    // -- for the program
    void request_activation();
    // Runs `work` in the cell of `who` once the grain is awake, or could not be woken up.
    void notify_when_active(Address who, std::shared_ptr<Call> work);
    // The same once it sleeps.
    void notify_when_inactive(Address who, std::shared_ptr<Call> work);
    void request_deactivation(DeactivationReason reason);
    /// Deactivates the grain once its mailbox is empty. Returns false if the grain is not active,
    /// or has been told so before.
    bool begin_shutdown();
    /// Reports that the reminder scan has found the grain's row overdue.
    void note_overdue_row();
    /// Returns true while a reminder is being delayed after a failure.
    bool delays_reminders() const;
    // Unless it has messages, or the idle time-out is not over at this instant.
    void deactivate_if_idle(std::int64_t instant);
    void request_save();
    void save_now();
    bool is_saved() const;
    // Back to what is stored; forgets what this turn changed.
    void reload();
    /// Resets all fields and reminders at once. The next commit removes the row, unless the state
    /// has been changed again by then.
    void erase();
    Option<Timestamp> stored_at() const;
    // Part of the state: what this turn changed is stored or forgotten with it. Without a period
    // the reminder rings once.
    void remind(String const& name, Duration after, Duration every);
    void forget(String const& name);
    // The message being handled changes no state: there is nothing to encode and compare.
    void leave_unchanged();

    // -- for its route
    // Nobody can be served: who asked learns why at once.
    void refuse_messages(AskError const& error);
    bool is_active() const { return incarnation_ != nullptr; }

    GrainType const& type() const { return type_; }
    std::string const& key() const { return key_; }
    // As people write it: Account("ann").
    std::string text() const;
    // Null on a node that is alone.
    GrainRoute* route() const { return route_.get(); }
    Cell& cell() const { return cell_; }
    std::uint32_t former_generation = 0; // the cell's, before it was the grain's

private:
    struct Incarnation;
    // The actors to be told of a change, and how.
    using Listeners = std::vector<std::pair<Address, std::shared_ptr<Call>>>;

    static void tell(Listeners& listeners);
    void settle_message(Moment moment);
    Step step_during_commit();
    void release_effects();
    bool has_tasks() const;
    Moment moment_in_receive() const;
    Step settle_receive();
    Step settle_other();
    Step begin_incarnation();
    bool check_lease();
    void load_row(std::shared_ptr<GrainLoad> load, std::size_t name);
    void end_load(GrainLoad& load);
    void report_unknown(StateReader const& reader) const;
    void release_claims();
    [[noreturn]] void fail_with_store(AskError const& error, StoreFailure const& failure);
    void read_state(Grain& grain, StoreRow const& row);
    bool migrate(Grain& grain, StoreRow const& row);
    bool commit_is_open();
    bool has_changed(Moment moment);
    bool store_is_due();
    bool commit_changes(Moment moment, bool stores_changes);
    void start_commit(StoreWrite write);
    ReminderAlarm* ensure_alarm();
    Step step_for_reminders();
    void hand_reminders_to_alarm(Phase phase);
    Step step_for_idleness();
    Step wait_while_idle();
    bool may_hibernate() const;

    GrainHost& host_;
    GrainType const& type_;
    std::string const& key_;
    Cell& cell_;
    std::unique_ptr<GrainRoute> route_;
    std::unique_ptr<Incarnation> incarnation_;
    std::shared_ptr<CommitQueue> commits_; // while any is open, also after a crash
    std::unique_ptr<ReminderAlarm> alarm_; // null unless the grain has reminders
    AskError refusal_;
    std::shared_ptr<void const> session_;
    std::int64_t session_ends_ = 0; // milliseconds of the runtime's clock
    Listeners activation_listeners_;
    Listeners deactivation_listeners_;
    bool activation_requested_ = false;
    std::atomic<bool> loading_{false}; // the store will still call back
};

// Waits until the row is there.
class Loading : Waiter {
public:
    explicit Loading(GrainActivation& activation)
        : Waiter{&Loading::is_ready}, activation_(activation)
    {}
    Loading(Loading const&) = delete;
    Loading& operator=(Loading const&) = delete;

    bool await_ready()
    {
        activation_.begin_load();
        return activation_.is_loaded();
    }
    void await_suspend(std::coroutine_handle<> caller) noexcept;
    void await_resume() { activation_.check_loaded(); }

private:
    static bool is_ready(Waiter const& waiter) noexcept;

    GrainActivation& activation_;
};

/// Waits until the commits that were started, or requested with `request_save`, are stored.
class [[nodiscard]] Saving : Waiter {
public:
    explicit Saving(GrainActivation& activation)
        : Waiter{&Saving::is_ready}, activation_(activation)
    {}
    Saving(Saving const&) = delete;
    Saving& operator=(Saving const&) = delete;

    bool await_ready() const noexcept { return false; }
    void await_suspend(std::coroutine_handle<> caller) noexcept;
    void await_resume() const noexcept {}

private:
    static bool is_ready(Waiter const& waiter) noexcept;

    GrainActivation& activation_;
};

// The body of a supervised child that stands for a grain: it wakes the grain, passes messages on to
// it, and ends as the grain does when that crashes.
Body* make_grain_guard(Cell& cell, GrainType const& type, std::string key);

// Of the running grain; panics elsewhere.
GrainActivation& own_activation();
// Of a cell that belongs to a grain.
GrainActivation& activation_of(Cell& cell) noexcept;

} // namespace detail

} // namespace janus
