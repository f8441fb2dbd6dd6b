// A GrainGuard stands for a grain among the children of a supervisor, and keeps the grain active.
// It reports only failures of the grain itself, and waits while the store, a lost node or a missing
// capability keeps the grain from running.

#include <memory>
#include <utility>

#include <janus/grain.hpp>
#include <janus/mailbox.hpp>
#include <janus/registry.hpp>

#include "activation/grain_host.hpp"
#include "actor/cold_state.hpp"
#include "actor/condition_wait.hpp"
#include "actor/failure.hpp"
#include "message/delivery.hpp"
#include "message/node_directory.hpp"
#include "message/runtime.hpp"
#include "message/signal.hpp"

namespace janus::detail {

namespace {

// Each attempt reads the store, and a node takes longer than this to join. The delay also limits
// the cost of a grain that deactivates itself whenever it is activated.
constexpr Duration activation_retry_delay = seconds(1);

// A stop of the guard cuts this wait short.
constexpr Waiter interruptible_wait{.ready = nullptr, .waits_for = WaitsFor::others};

// What the guard has heard from the grain about one command. Only the guard's turns use it.
struct GuardProgress {
    bool is_loaded = false; // the grain's hooks begin
    bool is_done = false;
    bool must_retry = false; // the grain was not activated, through no fault of its own
};

// Runs in the grain's cell. It asks for an activation or a deactivation, and reports the progress.
class GuardCommand final : public Call {
public:
    enum class Kind : std::uint8_t { activate, deactivate };

    GuardCommand(Kind kind, Address guard, std::shared_ptr<GuardProgress> progress)
        : kind_(kind), guard_(guard), progress_(std::move(progress))
    {}

    void run(Cell& cell) override
    {
        GrainActivation& grain = activation_of(cell);
        if (kind_ == Kind::deactivate) {
            grain.request_deactivation(DeactivationReason::shutdown);
            grain.notify_when_inactive(guard_, report(&GuardProgress::is_done));
            return;
        }
        grain.request_activation();
        grain.listeners.add(ActivationListeners::Event::unavailable, guard_,
                            report(&GuardProgress::must_retry));
        grain.notify_when_loaded(guard_, report(&GuardProgress::is_loaded));
        grain.notify_when_active(guard_, report(&GuardProgress::is_done));
    }
    void refuse() noexcept override { post_call(guard_, report(&GuardProgress::is_done)); }

private:
    std::shared_ptr<Call> report(bool GuardProgress::* reached) const
    {
        return make_call([progress = progress_, reached](Cell&) { (*progress).*reached = true; });
    }

    Kind kind_;
    Address guard_;
    std::shared_ptr<GuardProgress> progress_;
};

class GrainGuard final : public Body {
public:
    GrainGuard(Cell& cell, GrainType const& type, Address grain)
        : cell_(cell_of_kind(cell, *type.kind)), type_(type), grain_(grain)
    {}

    std::string_view name() const noexcept override { return type_.name; }

    // The next child starts only after the grain is active. The start timeout applies to the
    // grain's hooks, but not to the search for its node or to loading its state.
    Behaviour on_start() override
    {
        monitor_address(grain_);
        for (;;) {
            tell_supervisor(Signal::Kind::start_paused);
            auto const progress = command(GuardCommand::Kind::activate);
            ConditionWait loading(cell_, interruptible_wait,
                                  [&] { return progress->is_loaded || progress->is_done; });
            co_await loading;
            if (!progress->is_loaded && !progress->is_done) {
                co_return;
            }
            tell_supervisor(Signal::Kind::start_resumed);
            ConditionWait activating(cell_, plain_wait, [&] { return progress->is_done; });
            co_await activating;
            if (!progress->must_retry) {
                co_return;
            }
            tell_supervisor(Signal::Kind::start_paused);
            arm_retry();
            ConditionWait pausing(cell_, interruptible_wait, [this] { return is_retry_due(); });
            co_await pausing;
            if (cell_.phase.load(std::memory_order_relaxed) != Phase::starting) {
                co_return;
            }
        }
    }

    Behaviour run() override
    {
        mark_supervised();
        for (;;) {
            spend_message(cell_);
            ConditionWait next(cell_, message_wait,
                               [this] { return is_retry_due() || has_message(cell_); });
            co_await next;
            if (retry_.fired.exchange(false, std::memory_order_acquire)) {
                reactivate();
            } else {
                forward_message(cell_, grain_);
            }
        }
    }

    // A deactivation is not an exit. If the grain crashes, the guard ends with the same reason, so
    // that the supervisor restarts it.
    Behaviour on_down(Pid, ExitReason const& reason) override
    {
        // A repeated turn has a backoff of its own, and must not restart the grain's siblings.
        if (is_uncounted_exit(reason) || holds<ExitReason::migrated>(reason)) {
            reactivate();
        } else if (is_unavailability(reason)) {
            arm_retry();
        } else if (reason.is_abnormal()) {
            throw PropagatedExit{reason};
        } else {
            monitor_address(grain_);
            arm_retry();
        }
        return {};
    }

    // A node that ends leaves the grains on other nodes alone. It has just migrated its own grains
    // there to keep them running, and the supervisors of those nodes may still want them.
    Behaviour on_stop(ExitReason const&) override
    {
        Runtime& runtime = *cell_.runtime;
        if (!is_member() || runtime.is_ending() || runtime.is_stopping()) {
            auto const progress = command(GuardCommand::Kind::deactivate);
            ConditionWait deactivating(cell_, plain_wait, [&] { return progress->is_done; });
            co_await deactivating;
            co_return;
        }
        ensure_monitor();
        runtime.grains->tell(grain_, {GrainControl::halt});
        ConditionWait halting(cell_, plain_wait, [this] { return !is_monitoring(); });
        co_await halting;
    }

private:
    std::shared_ptr<GuardProgress const> command(GuardCommand::Kind kind)
    {
        auto progress = std::make_shared<GuardProgress>();
        post_call(grain_, std::make_shared<GuardCommand>(kind, address_of(cell_), progress));
        return progress;
    }
    void tell_supervisor(Signal::Kind kind)
    {
        post_signal_about(cold_state_of(cell_).supervisor, kind, address_of(cell_));
    }
    bool is_member() const
    {
        return host_of(*cell_.runtime).routes != nullptr && !is_client(*cell_.runtime);
    }
    void mark_supervised()
    {
        if (is_member()) {
            cell_.runtime->grains->tell(grain_, {GrainControl::supervise});
        } else {
            post_call(grain_, make_call([](Cell& cell) {
                          activation_of(cell).is_marked_supervised = true;
                      }));
        }
    }
    bool is_monitoring() const { return !cell_.cold_state->watching.empty(); }
    void ensure_monitor()
    {
        if (!is_monitoring()) {
            monitor_address(grain_);
        }
    }
    void reactivate()
    {
        ensure_monitor();
        activate_grain(grain_);
        mark_supervised();
    }
    void arm_retry()
    {
        disarm(retry_);
        arm(retry_, cell_, now_milliseconds(cell_) + activation_retry_delay.millis());
    }
    bool is_retry_due() const { return retry_.fired.load(std::memory_order_acquire); }

    Cell& cell_;
    GrainType const& type_;
    Address grain_;
    Timer retry_;
};

} // namespace

Body* make_grain_guard(Cell& cell, GrainType const& type, std::string key)
{
    return new GrainGuard(cell, type, host_of(*cell.runtime).find(type, std::move(key)));
}

} // namespace janus::detail
