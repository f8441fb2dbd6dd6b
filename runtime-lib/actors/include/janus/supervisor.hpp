#pragma once
// Supervisors, which start actors and restart them when they fail, as in Erlang/OTP.

#include <memory>
#include <utility>

#include <janus/actor_ref.hpp>
#include <janus/detail/supervision/child_spec.hpp>
#include <janus/detail/supervision/supervision_types.hpp>
#include <janus/list.hpp>
#include <janus/spawn.hpp>
#include <janus/values/panic.hpp>

namespace janus {

/// Declares which children to start and how to treat them. Derive from it, and pass the class to
/// `start` or `child`. The runtime calls these methods in the supervisor's own turns.
class Supervisor {
public:
    virtual ~Supervisor() = default;
    /// Returns which siblings are restarted together with a failed child.
    virtual Strategy strategy() const { return Strategy::one_for_one; }
    /// Returns how many failures the supervisor tolerates before it gives up.
    virtual Intensity intensity() const { return {}; }
    /// Returns how long to wait before a restart.
    virtual Backoff backoff() const { return {}; }
    /// Returns whether the supervisor ends when its significant children have ended.
    virtual AutoShutdown auto_shutdown() const { return AutoShutdown::never; }
    /// Returns the children in the order in which they start. It is called again for each restart,
    /// so that the child's arguments are evaluated again.
    virtual List<ChildSpec> children() const = 0;
};

class SupervisorRef;

namespace detail {

class SupervisionTable; // the status of the children, readable from any thread

// Starts a supervisor without a parent, and stores its table in `table`. `started` gets its reply
// when all children have started.
Address start_root(Runtime& runtime, std::unique_ptr<Supervisor> supervisor, std::string_view name,
                   std::shared_ptr<SupervisionTable>& table, ReplySlotOf<void>* started);
// Throws the error `SupervisorFailed` if the supervisor has given up while it was starting.
void require_started(ReplySlotOf<void> const& slot);
// Each of these three sends a command to a supervisor, which replies through the slot.
void post_stop_command(Address supervisor, ReplySlotOf<void>* stopped);
void post_stop_child_command(Address supervisor, String id, ReplySlotOf<void>* stopped);
void post_start_child_command(Address supervisor, String id, std::shared_ptr<Factory const> factory,
                              ReplySlotOf<Address>* started);
[[noreturn]] void panic_no_child(String const& id);
// Returns the new child, or a null address if the supervisor has ended. Panics if the supervisor
// has no such pool.
Address started_child(ReplySlotOf<Address> const& slot, String const& id);

} // namespace detail

/// Waits, without a timeout, until a supervisor has carried out a command. It is the base of the
/// awaitables below, which must be created and awaited in an actor or in `main`.
template <class T> class [[nodiscard]] SupervisorCommand : protected detail::Waiter {
public:
    SupervisorCommand()
        : Waiter{.ready = &SupervisorCommand::is_ready, .joins = true},
          slot_(new detail::ReplySlotOf<T>)
    {
        detail::wait_with(*slot_, *detail::current().cell);
        detail::add_sender(*slot_);
    }
    SupervisorCommand(SupervisorCommand const&) = delete;
    SupervisorCommand& operator=(SupervisorCommand const&) = delete;
    ~SupervisorCommand() { detail::drop_owner(*slot_); }

    /// Returns the slot that receives the result. Used by the runtime.
    detail::ReplySlotOf<T>* slot() { return slot_; }
    /// Returns whether the command is already complete.
    bool await_ready() const noexcept { return slot_->has_reply(); }
    /// Suspends the caller until the command is complete.
    void await_suspend(std::coroutine_handle<> caller)
    {
        detail::suspend(detail::current_cell(), caller, *this);
    }

protected:
    detail::ReplySlotOf<T>* slot_; ///< Receives the result of the command.

private:
    static bool is_ready(Waiter const& waiter) noexcept
    {
        return static_cast<SupervisorCommand const&>(waiter).slot_->has_reply();
    }
};

/// Waits until a supervisor or one of its children has stopped.
class [[nodiscard]] Stopping : public SupervisorCommand<void> {
public:
    /// Asks the supervisor to stop.
    explicit Stopping(detail::Address supervisor) { detail::post_stop_command(supervisor, slot_); }
    /// Asks the supervisor to stop its child `id`.
    Stopping(detail::Address supervisor, String id)
    {
        detail::post_stop_child_command(supervisor, std::move(id), slot_);
    }
    /// Yields nothing, because stopping cannot fail.
    void await_resume() const noexcept {}
};

/// Waits until a new member of a pool has started. See `SupervisorRef::start_child`.
template <class M> class [[nodiscard]] StartingChild : public SupervisorCommand<detail::Address> {
public:
    /// Asks the supervisor to start a member of the pool `id`.
    StartingChild(detail::Address supervisor, String id,
                  std::shared_ptr<detail::Factory const> factory)
        : id_(id)
    {
        detail::post_start_child_command(supervisor, std::move(id), std::move(factory), slot_);
    }
    /// Returns the new child. Panics if the supervisor has no such pool.
    ActorRef<M> await_resume() const { return ActorRef<M>(detail::started_child(*slot_, id_)); }

private:
    String id_;
};

/// Waits until a new member of a pool of supervisors has started.
class [[nodiscard]] StartingNestedSupervisor : public SupervisorCommand<detail::Address> {
public:
    /// Asks the supervisor to start a member of the pool `id`.
    StartingNestedSupervisor(detail::Address supervisor,
                             std::shared_ptr<detail::SupervisionTable> table, String id,
                             std::shared_ptr<detail::Factory const> factory)
        : table_(std::move(table)), id_(id)
    {
        detail::post_start_child_command(supervisor, std::move(id), std::move(factory), slot_);
    }
    /// Returns the new supervisor. Panics if the parent has no such pool.
    SupervisorRef await_resume() const;

private:
    std::shared_ptr<detail::SupervisionTable> table_; // the children of the parent
    String id_;
};

/// Refers to a running supervisor. It is a value, and references to children stay valid across
/// restarts. Any thread may look up children and read their status. Methods that return an
/// awaitable must be called from an actor or from `main`.
class SupervisorRef {
public:
    /// Creates a reference to no supervisor.
    SupervisorRef() = default;
    /// Used by the runtime.
    SupervisorRef(detail::Address address, std::shared_ptr<detail::SupervisionTable> table)
        : address_(address), table_(std::move(table))
    {}

    /// Returns the text that `print` shows.
    String to_text() const { return String("SupervisorRef"); }

    /// Returns the child `id`, which must accept messages of type `M`. Panics if there is no such
    /// child.
    template <class M> ActorRef<M> child(String const& id) const
    {
        detail::Address const found = find(id);
        if (found.cell == nullptr) {
            detail::panic_no_child(id);
        }
        return ActorRef<M>(found);
    }
    /// Returns the child `id`, or `none` if there is no such child or it does not accept `M`.
    template <class M> Option<ActorRef<M>> find_child(String const& id) const
    {
        detail::Address const found = find(id, detail::ProtocolsOf<M>::list());
        if (found.cell == nullptr) {
            return none;
        }
        return ActorRef<M>(found);
    }
    /// Returns the child `id`, which must be a supervisor. Panics if there is no such child.
    SupervisorRef supervisor(String const& id) const;
    /// Returns the ids of the children in start order.
    List<String> children() const;
    /// Returns the status of each child in start order.
    List<ChildStatus> status() const;

    /// Stops the children in reverse start order, and then the supervisor. The members of a pool
    /// stop together. The parent does not restart it. The awaitable completes when all have
    /// stopped.
    Stopping stop() const { return Stopping(address_); }
    /// Stops the child `id` permanently, so that it is not even restarted with its siblings. The
    /// awaitable completes at once if there is no such child.
    Stopping stop_child(String id) const { return Stopping(address_, std::move(id)); }
    /// Starts a member of the pool `id`, of class `T`, and returns an awaitable that yields a
    /// reference to it. `T` may be a supervisor. The reference is to a dead actor if the child
    /// fails to start or the supervisor is stopping or gone. Panics if there is no such pool.
    template <class T, class... Arguments>
    auto start_child(String id, Arguments&&... arguments) const
    {
        return started<T>(std::move(id),
                          detail::make_factory<T>(std::forward<Arguments>(arguments)...));
    }

    /// Kills the supervisor and its children without running their `on_stop` hooks.
    void kill() const { detail::request_kill(address_); }
    /// Returns whether the supervisor has not ended.
    bool is_alive() const { return detail::is_alive(address_); }
    /// Returns the supervisor's process id.
    Pid id() const { return detail::pid_of(address_); }
    /// Used by the runtime.
    detail::Address address() const { return address_; }
    /// Returns whether both refer to the same supervisor.
    friend bool operator==(SupervisorRef const& a, SupervisorRef const& b)
    {
        return a.address_ == b.address_;
    }

private:
    template <class T> auto started(String id, std::shared_ptr<detail::Factory const> factory) const
    {
        if constexpr (!ActorClass<T>) {
            return StartingNestedSupervisor(address_, table_, std::move(id), std::move(factory));
        } else {
            return StartingChild<detail::MessageOf<T>>(address_, std::move(id), std::move(factory));
        }
    }
    detail::Address find(String const& id) const;
    detail::Address find(String const& id, detail::Protocols const& wanted) const;

    detail::Address address_;
    std::shared_ptr<detail::SupervisionTable> table_;
};

/// Waits until a root supervisor has started its children. See `start`.
class [[nodiscard]] StartingSupervisor : public SupervisorCommand<void> {
public:
    /// Starts the supervisor. `name` must outlive it.
    StartingSupervisor(detail::Runtime& runtime, std::unique_ptr<Supervisor> supervisor,
                       std::string_view name)
    {
        address_ = detail::start_root(runtime, std::move(supervisor), name, table_, slot_);
    }
    /// Returns the supervisor. Throws an `EscapedError` with `SupervisorFailed` if a child has
    /// failed to start.
    SupervisorRef await_resume() const
    {
        detail::require_started(*slot_);
        return SupervisorRef(address_, table_);
    }

private:
    detail::Address address_;
    std::shared_ptr<detail::SupervisionTable> table_;
};

/// Starts a root supervisor of class `S`. Returns an awaitable that yields a `SupervisorRef` once
/// all children have started. Call it from an actor or from `main`.
///
/// The supervisor belongs to the calling actor or activation. It stops when that owner ends, and
/// crashes the owner with the error `SupervisorFailed` when it gives up. A supervisor that `main`
/// starts belongs to the system, as one from `ActorSystem::start` does.
template <class S, class... Arguments> StartingSupervisor start(Arguments&&... arguments)
{
    return StartingSupervisor(detail::current_runtime(),
                              std::make_unique<S>(std::forward<Arguments>(arguments)...),
                              actor_traits<S>::name);
}

namespace detail {

// Implements `ActorSystem::start`. The task ends when the supervisor's children have started.
Task<SupervisorRef> start_and_wait(std::unique_ptr<Supervisor> supervisor, std::string_view name);

} // namespace detail

} // namespace janus
