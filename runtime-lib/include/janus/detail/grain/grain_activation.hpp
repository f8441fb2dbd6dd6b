#pragma once
// GrainActivation manages the life of one grain in this process. It exists as long as the grain has
// a cell, and so spans several incarnations, each of which lasts from an activation to a
// deactivation or crash. It holds back what a turn sends until the state is stored, and deactivates
// the grain when it is idle. Except for the constructor, everything runs in the turns of the
// grain's own cell.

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

/// Tells `on_deactivate` why the grain is being deactivated.
enum class DeactivationReason : std::uint8_t { idle, memory, requested, shutdown, migrating };

/// Selects when the state of a grain is stored (`@persist`).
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
    Unknown unknown; // what to do with stored fields that the program does not know
    std::span<std::string_view const> former_names;
    Body* (*make_body)(Cell&, GrainActivation&, std::string const& key);
    // Formats an encoded key, as in `("ann")`. Returns an empty string if the bytes are not a key
    // of this type.
    std::string (*key_text)(std::string const& key);
    ActorKind const* kind;
    std::span<std::string_view const> capabilities; // what a node must offer to host the grain
    bool can_migrate;   // the row holds everything that the grain must keep
    bool has_transient; // some fields are reset at each activation
    bool hibernates;    // between messages, all of its state is in its object
    bool has_reminder_hook;
};

// The type-erased interface through which GrainActivation reaches the user's grain object.
class Grain : public Body {
public:
    explicit Grain(GrainActivation& activation);
    ~Grain() override;
    Grain(Grain const&) = delete;
    Grain& operator=(Grain const&) = delete;

    // Creates or replaces the object, with its initial state.
    virtual void construct() = 0;
    virtual void encode(StateWriter& writer) const = 0;
    virtual void show(StateParts& parts) = 0;
    virtual void decode(StateReader& reader) = 0;
    /// Runs the hook and then `complete_reminder`. The type must have the hook.
    virtual Behaviour on_reminder(String name, Timestamp at) = 0;
    // Copies the fields of an older revision whose name and type are still compatible.
    virtual void adopt(OldState const& old) = 0;
    // Runs the schema migration step that starts at `revision`. Returns the resulting revision, or
    // 0 if there is no such step.
    virtual std::uint32_t migrate(std::uint32_t revision, OldState const& old) = 0;

    GrainActivation& activation() { return *activation_; }
    // The activation is null while the grain hibernates.
    void set_activation(GrainActivation* activation);

private:
    virtual void open_mailbox(Cell& cell) = 0;

    GrainActivation* activation_;
};

class GrainActivation final : public Pooled, public Activation {
public:
    // `key` must outlive the activation.
    GrainActivation(GrainHost& host, GrainType const& type, std::string const& key, Cell& cell);
    ~GrainActivation() override;
    GrainActivation(GrainActivation const&) = delete;
    GrainActivation& operator=(GrainActivation const&) = delete;

    // Restores a grain that has hibernated. Call it before the cell's first turn.
    void resume(std::unique_ptr<Hibernation> kept);

    // -- Called by the turn; see Activation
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

    // -- Called by GrainBody
    void begin_load();
    bool is_loaded() const;
    // Throws if loading has failed. The waiting requests then fail with the same error.
    void check_loaded();
    void restore(Grain& grain);
    void activated();
    void deactivated();
    void complete_reminder();
    DeactivationReason end_reason() const;
    // Returns the name of the node that the grain is migrating to, if it is migrating.
    Option<String> destination() const;
    // Keeps the fields tagged `Session.Replicated` for the next activation. `session` returns null
    // once the grain has been inactive for half an hour.
    void keep_session(std::shared_ptr<void const> fields);
    std::shared_ptr<void const> session() const;
    void attach(Grain& grain);
    void detach() noexcept;

    // -- Called for the program
    void request_activation();
    // Runs `work` in the cell of `who` once the grain is active, or has failed to activate.
    void notify_when_active(Address who, std::shared_ptr<Call> work);
    // Runs `work` in the cell of `who` once the grain is inactive.
    void notify_when_inactive(Address who, std::shared_ptr<Call> work);
    void request_deactivation(DeactivationReason reason);
    /// Deactivates the grain once its mailbox is empty. Returns false if the grain is not active,
    /// or has been told so before.
    bool begin_shutdown();
    /// Reports that the reminder scan has found the grain's row overdue.
    void note_overdue_row();
    /// Returns true while a reminder is being delayed after a failure.
    bool delays_reminders() const;
    // Requests deactivation if the mailbox is empty and the idle timeout will have expired at
    // `instant`, in milliseconds of the runtime's clock.
    void deactivate_if_idle(std::int64_t instant);
    void request_save();
    void save_now();
    bool is_saved() const;
    // Discards all changes since the last commit.
    void reload();
    /// Resets all fields and reminders at once. The next commit removes the row, unless the state
    /// has been changed again by then.
    void erase();
    Option<Timestamp> stored_at() const;
    // Reminders are part of the state, so they are stored or discarded with the turn's other
    // changes. If `every` is zero, the reminder fires only once.
    void remind(String const& name, Duration after, Duration every);
    void forget(String const& name);
    // Declares that the current message changes no state, which saves encoding and comparing it.
    void leave_unchanged();

    // -- Called by GrainRoute
    // Drops all waiting messages, and fails the requests among them with `error`.
    void refuse_messages(AskError const& error);
    bool is_active() const { return incarnation_ != nullptr; }

    GrainType const& type() const { return type_; }
    std::string const& key() const { return key_; }
    // Returns the grain's name for messages, such as `Account("ann")`.
    std::string text() const;
    // Returns null outside a cluster.
    GrainRoute* route() const { return route_.get(); }
    Cell& cell() const { return cell_; }
    std::uint32_t former_generation = 0; // the cell's generation before the grain took the cell

private:
    struct Incarnation;
    // The actors to notify, each with the call to run in its cell.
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
    std::shared_ptr<CommitQueue> commits_; // set while a commit is in flight, even after a crash
    std::unique_ptr<ReminderAlarm> alarm_; // null unless the grain has reminders
    AskError refusal_;
    std::shared_ptr<void const> session_;
    std::int64_t session_ends_ = 0; // milliseconds of the runtime's clock
    Listeners activation_listeners_;
    Listeners deactivation_listeners_;
    bool activation_requested_ = false;
    std::atomic<bool> loading_{false}; // true until the store has called back
};

// Waits until the grain's row has been loaded.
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

// Creates the body of a supervised child that represents a grain. The child activates the grain,
// forwards messages to it, and ends with the same reason when the grain crashes.
Body* make_grain_guard(Cell& cell, GrainType const& type, std::string key);

// Returns the activation of the running grain. Panics outside a grain.
GrainActivation& own_activation();
// The cell must belong to a grain.
GrainActivation& activation_of(Cell& cell) noexcept;

} // namespace detail

} // namespace janus
