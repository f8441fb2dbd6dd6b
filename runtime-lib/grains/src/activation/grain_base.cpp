// Implements `Grain`, the base of every grain's body, and the functions of <janus/grain.hpp> that
// act on the running grain. The public headers know a GrainActivation only by name.

#include <janus/detail/grain/grain_base.hpp>
#include <janus/detail/scheduler/current.hpp>
#include <janus/grain.hpp>
#include <janus/values/panic.hpp>

#include <fmt/format.h>

#include "activation/grain_host.hpp"
#include "activation/grain_types.hpp"
#include "activation/incarnation.hpp"
#include "actor/cold_state.hpp"
#include "commit/grain_metrics.hpp"
#include "message/observation/simulation_observer.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

namespace {

// Lets the activation see each new message, but never takes one.
struct EndlessReceive : Waiter {
    explicit EndlessReceive(Cell& owner) : Waiter{.ready = &is_ready, .receives = true}, cell(owner)
    {}

    static bool is_ready(Waiter const&) noexcept { return false; }
    bool await_ready() const noexcept { return false; }
    void await_suspend(std::coroutine_handle<> caller) noexcept { suspend(cell, caller, *this); }
    void await_resume() const noexcept {}

    Cell& cell;
};

// Waits until the grain's row has been loaded. Throws if it cannot be loaded.
struct Loading : Waiter {
    explicit Loading(GrainActivation& owner) : Waiter{&is_ready}, grain(owner) {}

    static bool is_ready(Waiter const& waiter) noexcept
    {
        return static_cast<Loading const&>(waiter).grain.incarnation().is_loaded();
    }
    bool await_ready()
    {
        grain.incarnation().begin_load();
        return is_ready(*this);
    }
    void await_suspend(std::coroutine_handle<> caller) noexcept
    {
        suspend(grain.cell(), caller, *this);
    }
    void await_resume()
    {
        grain.release_store_permit();
        grain.incarnation().check_row();
    }

    GrainActivation& grain;
};

} // namespace

GrainActivation& own_activation()
{
    Cell& cell = current_cell();
    if (cell.cold_state == nullptr || cell.cold_state->grain == nullptr) {
        panic("P004",
              "only a grain has stored state, reminders and posts; its tasks cannot use them");
    }
    return activation_of(cell);
}

void Saving::await_suspend(std::coroutine_handle<> caller) noexcept
{
    suspend(activation_.cell(), caller, *this);
}

bool Saving::is_ready(Waiter const& waiter) noexcept
{
    return static_cast<Saving const&>(waiter).activation_.incarnation().committer().is_saved();
}

// -- Construction and activation

Grain::Grain(GrainActivation& activation) : activation_(&activation)
{
    activation.incarnation().state().object = this;
    activation.incarnation().state().types = state_types_of(activation.type());
}

// The object's destructor may still fail replies that it holds. They must not go into the effect
// buffer, which is destroyed too.
Grain::~Grain()
{
    if (activation_ != nullptr && current().effects == activation_->effects()) {
        current().effects = nullptr;
    }
}

void Grain::set_activation(GrainActivation* activation)
{
    activation_ = activation;
    if (activation != nullptr) {
        activation->incarnation().state().object = this;
        activation->incarnation().state().types = state_types_of(activation->type());
        open_mailbox(activation->cell());
    }
}

Behaviour Grain::on_start()
{
    Loading loading(*activation_);
    co_await loading;
    construct();
    restore();
    if (!skips_code()) {
        HookArguments const none_given;
        Task<> starting = lifecycle_hook(Hook::start, none_given);
        co_await starting;
        Task<> activating = lifecycle_hook(Hook::activate, none_given);
        co_await activating;
    }
    finish_activation();
}

void Grain::restore()
{
    activation_->incarnation().restore();
    activation_->listeners.notify(ActivationListeners::Event::loaded);
}

void Grain::finish_activation()
{
    activation_->runtime().get<GrainMetrics>().activations.increment(activation_->type().name,
                                                                     "ok");
    activation_->incarnation().finish_activation();
    activation_->listeners.notify(ActivationListeners::Event::activated);
}

// -- Deactivation

DeactivationReason Grain::deactivation_reason() const
{
    DeactivationReason const reason = activation_->incarnation().idle().reason();
    bool const is_shutdown =
        activation_->host().is_stopping() && reason != DeactivationReason::expired;
    DeactivationReason const shown = is_shutdown ? DeactivationReason::shutdown : reason;
    // The body asks for the reason once, just before it runs the hooks.
    add_to_history(activation_->cell(),
                   [&] { return fmt::format("is deactivated: {}", to_text(shown).view()); });
    return shown;
}

Behaviour Grain::on_stop(ExitReason const&)
{
    return skips_code() ? deactivate_without_hooks() : deactivate(deactivation_reason());
}

Behaviour Grain::deactivate(DeactivationReason reason)
{
    // A hook that fails or runs out of time must not lose the changes of earlier messages.
    if (activation_->type().persist == Persist::interval && reason != DeactivationReason::expired) {
        activation_->incarnation().committer().request_save();
        Saving first(*activation_);
        co_await first;
    }
    HookArguments given{reason, activation_->cell().cold_state->exit_reason};
    if (activation_->type().has_migration_hook && activation_->route() != nullptr) {
        if (Option<String> const node = activation_->route()->destination()) {
            given.destination = *node;
            Task<> migrating = lifecycle_hook(Hook::migrate, given);
            co_await migrating;
        }
    }
    Task<> deactivating = lifecycle_hook(Hook::deactivate, given);
    co_await deactivating;
    Task<> stopping = lifecycle_hook(Hook::stop, given);
    co_await stopping;
    Saving saving = save_last();
    co_await saving;
    finish_deactivation();
}

Saving Grain::save_last()
{
    Committer& committer = activation_->incarnation().committer();
    if (committer.expiry().is_erasing()) {
        committer.erase();
    }
    committer.begin_upkeep(Moment::mid_turn);
    if (!committer.is_atomic()) {
        for (auto const& part : activation_->parts) {
            part->before_last_commit();
        }
    }
    committer.request_save();
    return Saving(*activation_);
}

void Grain::finish_deactivation()
{
    if (GrainRoute* const route = activation_->route(); route != nullptr && route->is_migrating()) {
        route->transferred_state() = state_to_transfer(*activation_);
    }
    // Replies that the object still holds fail when it is destroyed, without waiting for a commit.
    current().effects = nullptr;
}

// -- Incarnations that run none of the grain's code

bool Grain::skips_code() const
{
    return activation_->incarnation().is_for_maintenance();
}

Behaviour Grain::run_without_code()
{
    for (;;) {
        EndlessReceive waiting(activation_->cell());
        co_await waiting;
    }
}

Behaviour Grain::deactivate_without_hooks()
{
    // The last commit would otherwise store the initial values as a new session.
    if (Incarnation& incarnation = activation_->incarnation(); incarnation.is_screening()) {
        incarnation.state().promise_no_change();
    }
    Saving saving = save_last();
    co_await saving;
    finish_deactivation();
}

// -- What the grain's own code calls

void note_varying_field_used() noexcept
{
    Cell* const user = current().cell;
    if (user == nullptr || user->cold_state == nullptr) {
        return;
    }
    // A task that uses a field is in the strand of its grain, so the grain is not running.
    Cell* const owner = user->cold_state->acts_for.cell;
    Cell& cell = owner != nullptr && user->cold_state->strand ? *owner : *user;
    if (cell.cold_state == nullptr || cell.cold_state->grain == nullptr) {
        return;
    }
    // An `on_deactivate` that logs a field must not bring an erased grain back.
    GrainActivation& grain = activation_of(cell);
    if (!grain.type().initial_state_varies || grain.phase() == Phase::stopping) {
        return;
    }
    grain.incarnation().state().note_varying_field_used();
}

} // namespace janus::detail

namespace janus {

detail::Saving save()
{
    detail::GrainActivation& grain = detail::own_activation();
    grain.incarnation().committer().request_save();
    return detail::Saving(grain);
}

void erase()
{
    detail::own_activation().incarnation().committer().erase();
}

Option<Timestamp> stored_at()
{
    detail::GrainState const& state = detail::own_activation().incarnation().state();
    return state.is_erased() ? none : state.row.stored_at;
}

void grain_save()
{
    detail::own_activation().incarnation().committer().save_now();
}

void state_unchanged()
{
    detail::own_activation().incarnation().state().promise_no_change();
}

} // namespace janus
