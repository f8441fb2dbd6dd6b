#pragma once
// What `GrainBody<T>` and the runtime know of each other. GrainType describes a grain class, and
// Grain is the base of the body. Use them only in the turns of the grain's own cell.

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include <janus/detail/actor/actor_body.hpp>
#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/message/cell.hpp>
#include <janus/detail/store/column_value.hpp>
#include <janus/grain_view.hpp>
#include <janus/option.hpp>
#include <janus/task.hpp>
#include <janus/values/errors/ask_error.hpp>
#include <janus/values/time_values.hpp>

namespace janus {

class OldState;
class StateReader;
class StateWriter;
enum class Unknown : std::uint8_t;

/// Tells `on_deactivate` why the grain is being deactivated.
enum class DeactivationReason : std::uint8_t {
    idle,
    memory,
    requested,
    shutdown,
    migrating,
    expired
};

/// Selects when the state of a grain is stored (`@persist`).
enum class Persist : std::uint8_t { turn, interval, never };

namespace detail {

class GrainActivation;
struct GrainId;
class PartVisitor;
class StateParts;

/// A grain's object outside any activation, into which a row is decoded to compute its columns. The
/// methods do what those of `Grain` do.
class DetachedGrain {
public:
    virtual ~DetachedGrain() = default;
    virtual void encode(StateWriter& writer) const = 0;
    virtual void decode(StateReader& reader) = 0;
    virtual void adopt(OldState const& old) = 0;
    virtual std::uint32_t migrate(std::uint32_t revision, OldState const& old) = 0;
    virtual void expose(ColumnValues& values) const = 0;
};

/// What the runtime needs of a grain class that exposes fields.
struct ExposedType {
    GrainView const& view;
    /// Constructs an object in its initial state. Returns null if `key` is not a key of this type.
    std::unique_ptr<DetachedGrain> (*make_detached)(std::string const& key);
};

/// The base of a table through which a part of the runtime reaches generated code; see PartCodeOf.
struct PartCode {
    std::string_view part; // identifies the derived class
};

/// The runtime's description of a grain class.
struct GrainType {
    std::string_view name;
    std::uint32_t revision;
    Duration idle_timeout;
    Persist persist;
    Duration persist_interval;
    Unknown unknown; // what to do with stored fields that the program does not know
    Body* (*make_body)(Cell&, GrainActivation&, std::string const& key);
    /// Formats an encoded key, as in `("ann")`. Returns an empty string if the bytes are not a key
    /// of this type.
    std::string (*key_text)(std::string const& key);
    ActorKind const* kind;
    std::span<std::string_view const> capabilities; // what a node must offer to host the grain
    /// The messages, such as `AccountMsg.Deposit`, whose handlers may change stored fields.
    std::span<std::string_view const> writing_messages;
    bool has_transient_state; // a field that may matter is reset by a migration
    bool is_movable;          // `@placement(.movable)`
    bool hibernates;          // between messages, all of its state is in its object
    bool has_reminder_hook;
    bool is_pinned;                  // `@placement(.pinned)`
    bool has_session;                // some field is tagged `Session.Replicated`
    bool posts;                      // the grain's code calls `GrainRef::post`
    bool is_droppable;               // `@droppable`
    std::uint32_t max_post_attempts; // `@retry(times: n)`
    std::uint32_t max_outbox_posts;  // the outbox is full at this length
    Duration key_retention;          // `@idempotency(keep: …)`
    /// Lists the message types that `on_returned` takes. It is null if there is no such hook.
    Protocols (*returned_protocols)();
    Duration expiry = {}; // the idle time after which the stored state is erased, or zero for never
    ExposedType const* exposed = nullptr; // null unless the type has `@index`, `@column` or `@view`
    bool has_secret_key = false;          // the key may be shown only through `key_text`
    void (*show_key)(PartVisitor& visitor) = nullptr; // passes a default key to `element`
    /// Two activations without a stored state may compute different values for a stored field, for
    /// example from the clock.
    bool initial_state_varies = false;
    /// The values may differ if the stored state lacks a field or has an older revision.
    bool upgraded_state_varies = false;
    bool has_migration_hook = false;
    bool has_deactivation_hook = false; // `on_deactivate` or `on_stop`
    PartCode const* part_code = nullptr;
    bool is_durable = false; // it has fields that are stored, or would be without `Persist::never`
    /// The messages whose turns are atomic for every caller, named as in `writing_messages`.
    std::span<std::string_view const> atomic_messages = {};
    /// Is `is_atomic_message` if there are any, so that only such a program links their code.
    bool (*is_atomic)(GrainType const& type, Envelope& message) = nullptr;
    /// The messages whose turns, and the activation before them, may be discarded and run again.
    /// They never wait or save, and affect nothing but the state and what the turn sends.
    std::span<std::string_view const> repeatable_messages = {};
    bool has_tables = false; // some stored field is a `Table`
};

/// Returns whether the type's `atomic_messages` include this one.
bool is_atomic_message(GrainType const& type, Envelope& message);

/// A part that needs code of the grain class `T` specialises this template in its own header.
template <class T> struct PartCodeOf {
    static constexpr PartCode const* table = nullptr;
    /// Returns a stored field that can no longer change, or null.
    static void const* constant_field(T&) { return nullptr; }
};

/// Waits until the commits that were started or requested are stored.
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

/// The type-erased interface through which the runtime reaches the user's grain object.
class Grain : public Body {
public:
    explicit Grain(GrainActivation& activation);
    ~Grain() override;
    Grain(Grain const&) = delete;
    Grain& operator=(Grain const&) = delete;

    /// Creates or replaces the object, with its initial state.
    virtual void construct() = 0;
    virtual void encode(StateWriter& writer) const = 0;
    /// Passes each stored field to `parts`, so that a commit can write only the changed ones.
    virtual void show(StateParts& parts) = 0;
    virtual void decode(StateReader& reader) = 0;
    /// Appends the value of each column of the type's view, if the type has one.
    virtual void expose(ColumnValues& values) const = 0;
    /// These write, read and show the fields that are tagged `Session.Replicated`.
    virtual void encode_session(StateWriter& writer) = 0;
    virtual void decode_session(StateReader& reader) = 0;
    virtual void show_session(StateParts& parts) = 0;
    /// Returns the hook, which has yet to start. The type must have the hook.
    virtual Task<> on_reminder(String name, Timestamp at) = 0;
    /// Runs the hook, which the type must have, and frees the envelope.
    virtual Task<> on_returned(GrainId receiver, Envelope* message, AskError error) = 0;
    /// Copies the fields of an older revision whose name and type are still compatible.
    virtual void adopt(OldState const& old) = 0;
    /// Runs the schema migration step that starts at `revision`. Returns the resulting revision, or
    /// 0 if there is no such step.
    virtual std::uint32_t migrate(std::uint32_t revision, OldState const& old) = 0;

    /// The activation is null while the grain hibernates.
    void set_activation(GrainActivation* activation);

    /// Loads the row, constructs the object, decodes the state into it and runs the first hooks.
    Behaviour on_start() final;
    /// Runs the last hooks, and waits for the last commit.
    Behaviour on_stop(ExitReason const& reason) final;

protected:
    enum class Hook : std::uint8_t { start, activate, migrate, deactivate, stop };
    struct HookArguments {
        DeactivationReason reason = {};
        ExitReason exit_reason = {};
        String destination = {}; // the node that the grain is migrating to
    };

    /// Returns true if the runtime needs only the state, so that the grain's code must not run.
    bool skips_code() const;
    Behaviour run_without_code();

private:
    virtual void open_mailbox(Cell& cell) = 0;
    // Returns the hook, which has yet to start, or a completed task if the class lacks the hook.
    // `given` must outlive the task.
    virtual Task<> lifecycle_hook(Hook hook, HookArguments const& given) = 0;

    void restore();
    void finish_activation();
    DeactivationReason deactivation_reason() const;
    Behaviour deactivate(DeactivationReason reason);
    Behaviour deactivate_without_hooks();
    Saving save_last();
    void finish_deactivation();

    GrainActivation* activation_;
};

/// Creates the body of a supervised child that represents a grain. The child activates the grain,
/// forwards messages to it, and ends with the same reason when the grain crashes.
Body* make_grain_guard(Cell& cell, GrainType const& type, std::string key);

} // namespace detail

} // namespace janus
