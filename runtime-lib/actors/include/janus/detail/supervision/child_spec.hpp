#pragma once
// ChildSpec describes one child of a supervisor: its id, how to construct it, and when to restart
// it. It keeps the constructor's arguments for restarts. It is a value that any thread may use.

#include <memory>
#include <tuple>
#include <type_traits>
#include <utility>

#include <janus/detail/actor/actor_body.hpp>
#include <janus/detail/grain/grain_body.hpp>
#include <janus/detail/message/actor_traits.hpp>
#include <janus/detail/message/protocols.hpp>
#include <janus/detail/supervision/supervision_types.hpp>
#include <janus/string.hpp>

namespace janus {

class Supervisor;

namespace detail {

// Constructs the body of a child. `make` runs in the child's own turn.
class Factory {
public:
    virtual ~Factory() = default;
    virtual Body* make(Cell& cell) const = 0;
    // Returns the stored name of the child's class.
    virtual std::string_view name() const noexcept = 0;
    // Returns the protocols that the child accepts. A supervisor has none.
    virtual Protocols protocols() const { return {}; }
    virtual bool supervises() const noexcept { return false; }
    // See ActorKind.
    virtual bool shares_variables() const noexcept { return false; }
    // Returns the grain that the child represents, if any. Looking up the child yields that grain.
    virtual Address represented_grain(Runtime&) const { return {}; }
    // Called on the factory of a pool. Returns the factory with which a new member is started.
    virtual std::shared_ptr<Factory const> for_member(std::shared_ptr<Factory const> member) const
    {
        return member;
    }
};

Body* make_supervisor_body(Cell& cell, std::unique_ptr<Supervisor> supervisor,
                           std::string_view name);

// The factory for an actor, a grain or a supervisor of class `T`.
template <class T, class... Arguments> class FactoryOf final : public Factory {
public:
    template <class... Given>
    explicit FactoryOf(Given&&... given) : arguments_(std::forward<Given>(given)...)
    {}

    Body* make(Cell& cell) const override
    {
        return std::apply(
            [&cell](Arguments const&... arguments) -> Body* {
                if constexpr (!ActorClass<T>) {
                    return make_supervisor_body(cell, std::make_unique<T>(arguments...),
                                                actor_traits<T>::name);
                } else if constexpr (is_grain<T>) {
                    return make_guard_of<T>(cell, arguments...);
                } else {
                    return new_actor_body<T>(cell, arguments...);
                }
            },
            arguments_);
    }
    std::string_view name() const noexcept override { return InterfaceOf<T>::name; }
    Protocols protocols() const override
    {
        if constexpr (!ActorClass<T>) {
            return {};
        } else {
            return ProtocolsOf<MessageOf<T>>::list();
        }
    }
    bool supervises() const noexcept override { return !ActorClass<T>; }
    bool shares_variables() const noexcept override
    {
        if constexpr (!ActorClass<T>) {
            return SharesVariables<T>;
        } else if constexpr (is_grain<T>) {
            return grain_type<T>().kind->shares_variables;
        } else {
            return kind_of_actor<T>().shares_variables;
        }
    }
    Address represented_grain([[maybe_unused]] Runtime& runtime) const override
    {
        if constexpr (is_grain<T>) {
            return std::apply(
                [&runtime](Arguments const&... arguments) {
                    return grain_address<T>(runtime, arguments...);
                },
                arguments_);
        } else {
            return {};
        }
    }

private:
    std::tuple<Arguments...> arguments_;
};

template <class T, class... Given> std::shared_ptr<Factory const> make_factory(Given&&... given)
{
    return std::make_shared<FactoryOf<T, std::decay_t<Given>...>>(std::forward<Given>(given)...);
}

} // namespace detail

/// An element of `Supervisor::children`. Create it with `child` or `pool`. Each of the methods that
/// set a policy returns a changed copy.
class ChildSpec {
public:
    /// Used by `child` and `pool`. The factory may be null for a pool, which starts empty.
    ChildSpec(String id, std::shared_ptr<detail::Factory const> factory, Shutdown shutdown)
        : id_(std::move(id)), factory_(std::move(factory)), shutdown_(shutdown)
    {}

    /// Sets after which exits the child is restarted. The default is `permanent`.
    ChildSpec restart(Restart policy) const { return with(&ChildSpec::restart_, policy); }
    /// Sets how long the child may take to stop before it is killed.
    ChildSpec shutdown(Shutdown limit) const { return with(&ChildSpec::shutdown_, limit); }
    /// Sets how long the child may take to start before it is killed. The default is 10 seconds.
    ChildSpec start_timeout(Duration limit) const
    {
        return with(&ChildSpec::start_timeout_, limit);
    }
    /// Lets the end of the child stop its supervisor; see `AutoShutdown`.
    ChildSpec significant(bool yes = true) const { return with(&ChildSpec::significant_, yes); }
    /// Allows a restart after the child has broken its pledge.
    ChildSpec restart_on_pledge(bool yes = true) const
    {
        return with(&ChildSpec::restart_on_pledge_, yes);
    }
    /// Makes this a pool, whose members `start_child` starts, each with its own arguments.
    ChildSpec pool(bool yes = true) const { return with(&ChildSpec::pool_, yes); }

    // -- used by the runtime

    String const& id() const { return id_; }
    std::shared_ptr<detail::Factory const> const& factory() const { return factory_; }
    Restart restart_policy() const { return restart_; }
    Shutdown shutdown_limit() const { return shutdown_; }
    Duration start_limit() const { return start_timeout_; }
    bool is_significant() const { return significant_; }
    bool restarts_on_pledge() const { return restart_on_pledge_; }
    bool is_pool() const { return pool_; }

    // Returns a copy with the same policies for another child.
    ChildSpec for_member(String id, std::shared_ptr<detail::Factory const> factory) const
    {
        ChildSpec member = *this;
        member.id_ = std::move(id);
        member.factory_ = std::move(factory);
        member.pool_ = false;
        return member;
    }

private:
    template <class Value> ChildSpec with(Value ChildSpec::* member, Value value) const
    {
        ChildSpec changed = *this;
        changed.*member = value;
        return changed;
    }

    String id_;
    std::shared_ptr<detail::Factory const> factory_;
    Restart restart_ = Restart::permanent;
    Shutdown shutdown_;
    Duration start_timeout_ = seconds(10);
    bool significant_ = false;
    bool restart_on_pledge_ = false;
    bool pool_ = false;
};

/// Returns the specification of a child of class `T`. By default an actor has 5 seconds to stop,
/// and a supervisor has unlimited time.
template <class T, class... Arguments> ChildSpec child(String id, Arguments&&... arguments)
{
    constexpr bool supervises = !ActorClass<T>;
    return ChildSpec(std::move(id), detail::make_factory<T>(std::forward<Arguments>(arguments)...),
                     supervises ? Shutdown::infinity() : Shutdown(seconds(5)));
}

/// Returns the specification of a pool of class `T`, whose members `start_child` starts.
template <class T> ChildSpec pool(String id)
{
    constexpr bool supervises = !ActorClass<T>;
    return ChildSpec(std::move(id), nullptr,
                     supervises ? Shutdown::infinity() : Shutdown(seconds(5)))
        .pool();
}

} // namespace janus
