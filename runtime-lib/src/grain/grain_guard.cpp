#include <memory>
#include <utility>

#include <janus/grain.hpp>
#include <janus/mailbox.hpp>
#include <janus/registry.hpp>

#include "actor/cold_state.hpp"
#include "actor/failure.hpp"
#include "grain/grain_host.hpp"
#include "message/delivery.hpp"
#include "message/node_directory.hpp"
#include "message/runtime.hpp"
#include "message/signal.hpp"

namespace janus::detail {

namespace {

class NextMessage : Waiter {
public:
    explicit NextMessage(Cell& cell) : Waiter{&NextMessage::is_ready, true}, cell_(cell) {}
    NextMessage(NextMessage const&) = delete;
    NextMessage& operator=(NextMessage const&) = delete;

    // Always suspends, so that the turn can yield to other actors.
    bool await_ready() const noexcept
    {
        spend_message(cell_);
        return false;
    }
    void await_suspend(std::coroutine_handle<> caller) noexcept { suspend(cell_, caller, *this); }
    void await_resume() const noexcept {}

private:
    static bool is_ready(Waiter const& waiter) noexcept
    {
        return has_message(static_cast<NextMessage const&>(waiter).cell_);
    }

    Cell& cell_;
};

// The grain posts this call back to the guard once it has been activated or deactivated.
class Notification final : public Call {
public:
    bool has_arrived = false;
    void run(Cell&) override { has_arrived = true; }
};

class NotificationWait : Waiter {
public:
    NotificationWait(Cell& cell, Notification const& notification)
        : Waiter{&NotificationWait::is_ready}, cell_(cell), notification_(notification)
    {}
    NotificationWait(NotificationWait const&) = delete;
    NotificationWait& operator=(NotificationWait const&) = delete;

    bool await_ready() const noexcept { return false; }
    void await_suspend(std::coroutine_handle<> caller) noexcept { suspend(cell_, caller, *this); }
    void await_resume() const noexcept {}

private:
    static bool is_ready(Waiter const& waiter) noexcept
    {
        return static_cast<NotificationWait const&>(waiter).notification_.has_arrived;
    }

    Cell& cell_;
    Notification const& notification_;
};

enum class Wanted : std::uint8_t { active, inactive };

class GuardCommand final : public Call {
public:
    GuardCommand(Wanted wanted, Address guard, std::shared_ptr<Notification> notification)
        : wanted_(wanted), guard_(guard), notification_(std::move(notification))
    {}

    void run(Cell& cell) override
    {
        GrainActivation& activation = activation_of(cell);
        if (wanted_ == Wanted::active) {
            activation.request_activation();
            activation.notify_when_active(guard_, notification_);
        } else {
            activation.request_deactivation(DeactivationReason::shutdown);
            activation.notify_when_inactive(guard_, notification_);
        }
    }
    void refuse() noexcept override { post_call(guard_, notification_); }

private:
    Wanted wanted_;
    Address guard_;
    std::shared_ptr<Notification> notification_;
};

class GrainGuard final : public Body {
public:
    GrainGuard(Cell& cell, GrainType const& type, Address grain)
        : cell_(cell_of_kind(cell, *type.kind)), type_(type), grain_(grain)
    {}

    std::string_view name() const noexcept override { return type_.name; }
    Behaviour on_start() override
    {
        monitor_address(grain_);
        return until(Wanted::active); // the next child starts only after this
    }
    Behaviour on_stop(ExitReason const&) override { return until(Wanted::inactive); }
    Behaviour run() override { return forward_messages(); }
    // A deactivation is not an exit. If the grain crashes, the guard ends with the same reason, so
    // that the supervisor restarts it.
    Behaviour on_down(Pid, ExitReason const& reason) override
    {
        // A lost node is not reported, because it would count against the supervisor's restart
        // intensity once for each grain.
        bool const is_lost = reason == node_lost();
        if (reason.is_abnormal() && !is_lost) {
            throw PropagatedExit{reason};
        }
        monitor_address(grain_);
        if (is_lost) {
            activate_grain(grain_);
        }
        return {};
    }

private:
    Behaviour until(Wanted wanted)
    {
        auto const notification = std::make_shared<Notification>();
        post_call(grain_, std::make_shared<GuardCommand>(wanted, address_of(cell_), notification));
        NotificationWait until(cell_, *notification);
        co_await until;
    }
    Behaviour forward_messages()
    {
        for (;;) {
            NextMessage next(cell_);
            co_await next;
            forward_message(cell_, grain_);
        }
    }

    Cell& cell_;
    GrainType const& type_;
    Address grain_;
};

} // namespace

Body* make_grain_guard(Cell& cell, GrainType const& type, std::string key)
{
    return new GrainGuard(cell, type, host_of(*cell.runtime).find(type, std::move(key)));
}

} // namespace janus::detail
