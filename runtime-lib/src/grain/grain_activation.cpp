#include <janus/detail/grain/grain_activation.hpp>

#include <utility>

#include <fmt/format.h>

#include <janus/codec.hpp>
#include <janus/detail/scheduler/current.hpp>
#include <janus/error.hpp>
#include <janus/mailbox.hpp>
#include <janus/values/panic.hpp>

#include "actor/cold_state.hpp"
#include "grain/grain_host.hpp"
#include "grain/incarnation.hpp"
#include "grain/reminder_alarm.hpp"
#include "message/call_chain.hpp"
#include "message/dead_letter.hpp"
#include "message/effect_buffer.hpp"
#include "message/inbox_level.hpp"
#include "message/receiving.hpp"
#include "message/runtime.hpp"
#include "message/signal.hpp"
#include "message/simulation_observer.hpp"

namespace janus::detail {

// Returns the first waiting request, which counts as the cause of the activation.
ReplySlot* first_request(Cell const& cell) noexcept
{
    for (Envelope const* envelope = cell.queue; envelope != nullptr; envelope = envelope->next) {
        if (envelope->slot != 0 && request_slot(envelope->slot)->operations->is_request) {
            return request_slot(envelope->slot);
        }
    }
    return nullptr;
}

Grain::Grain(GrainActivation& activation) : activation_(&activation)
{
    activation.attach(*this);
}

Grain::~Grain()
{
    if (activation_ != nullptr) {
        activation_->detach();
    }
}

void Grain::set_activation(GrainActivation* activation)
{
    activation_ = activation;
    if (activation != nullptr) {
        activation->attach(*this);
        open_mailbox(activation->cell());
    }
}

GrainActivation::GrainActivation(GrainHost& host, GrainType const& type, std::string const& key,
                                 Cell& cell)
    : host_(host), type_(type), key_(key), cell_(cell)
{
    if (host.routes != nullptr) {
        route_ = host.routes->open(*this);
    }
}

std::string GrainActivation::text() const
{
    return std::string(shown_name(type_.name)) + type_.key_text(key_);
}

GrainActivation::~GrainActivation() = default;

EffectBuffer* GrainActivation::effects()
{
    return incarnation_ ? &incarnation_->effects : nullptr;
}

GrainActivation::Step GrainActivation::try_activate()
{
    // Commits from before a crash are still valid, so the next incarnation waits to read them.
    if (commits_ && commits_->state() == CommitQueue::State::open) {
        return Step::wait;
    }
    commits_.reset();
    GrainRoute::Place const place =
        route_ ? route_->locate(activation_requested_) : GrainRoute::Place::here;
    // A stop request that arrived while the grain was inactive has no effect.
    cell_.inbox.fetch_and(~std::uintptr_t{closed}, std::memory_order_acq_rel);
    if (place == GrainRoute::Place::here) {
        return begin_incarnation();
    }
    alarm_.reset();
    session_.reset();
    if (place == GrainRoute::Place::unknown) {
        return Step::wait;
    }
    activation_requested_ = false;
    tell(activation_listeners_);
    return Step::wait_for_message;
}

GrainActivation::Step GrainActivation::begin_incarnation()
{
    if (host_.refuses_activations()) {
        if (has_message(cell_)) {
            host_.report_once(LogLevel::warning,
                              fmt::format("the program is ending, so messages to inactive grains "
                                          "of the type {} are dropped",
                                          shown_name(type_.name)));
        }
        refuse_messages(AskError{AskError::ActorDead{}});
        tell(activation_listeners_);
        return Step::wait_for_message;
    }
    if (host_.is_stopping()) {
        alarm_.reset();
    }
    bool const is_due = alarm_ && alarm_->take_activation_request();
    if (!has_message(cell_) && !activation_requested_ && !is_due) {
        cell_.cold_state->stop_requested = false;
        return Step::wait_for_message;
    }
    activation_requested_ = false;
    incarnation_ = std::make_unique<Incarnation>();
    incarnation_->effects.receivers = route_ ? &route_->receivers() : nullptr;
    RequestShare(first_request(cell_)).give_to(cell_);
    refusal_ = AskError{AskError::ActorCrashed{}};
    cell_.body = type_.make_body(cell_, *this, key_);
    cell_.phase.store(Phase::starting, std::memory_order_relaxed);
    current().effects = &incarnation_->effects;
    cell_.runtime->metrics.grains.add(1, type_.name);
    if (SimulationObserver* const sim_observer = cell_.runtime->sim_observer()) {
        sim_observer->wakes(*this);
    }
    return Step::proceed;
}

bool GrainActivation::try_release()
{
    ColdState const& cold_state = *cell_.cold_state;
    bool const is_remembered = alarm_ || session() || !activation_listeners_.empty() ||
                               !deactivation_listeners_.empty() || !cold_state.monitors.empty() ||
                               !cold_state.links.empty() || cold_state.crashes ||
                               loading_.load(std::memory_order_acquire);
    return !is_remembered && (!route_ || route_->try_release()) && host_.try_release(cell_);
}

void GrainActivation::attach(Grain& grain)
{
    incarnation_->grain = &grain;
}

// The object's destructor may still fail replies that it holds. They must not go into the effect
// buffer, which is destroyed too.
void GrainActivation::detach() noexcept
{
    if (incarnation_ && current().effects == &incarnation_->effects) {
        current().effects = nullptr;
    }
}

void GrainActivation::ended(Phase phase, ExitReason const& reason)
{
    if (route_) {
        route_->ended(reason);
    }
    if (incarnation_) {
        if (alarm_) {
            hand_reminders_to_alarm(phase);
        }
        release_claims();
        cell_.runtime->metrics.grains.add(-1, type_.name);
    }
    incarnation_.reset();
    if (phase == Phase::starting) {
        cell_.runtime->metrics.activations.increment(type_.name, "failed");
        refuse_messages(refusal_);
    }
    cell_.phase.store(Phase::inactive, std::memory_order_relaxed);
    if (!activation_requested_) {
        tell(activation_listeners_);
    }
    tell(deactivation_listeners_);
}

void GrainActivation::refuse_messages(AskError const& error)
{
    absorb(cell_);
    while (Envelope* const envelope = cell_.queue) {
        cell_.queue = envelope->next;
        drop_silently(envelope, error);
    }
    forget_level(cell_);
}

void GrainActivation::keep_session(std::shared_ptr<void const> fields)
{
    constexpr std::int64_t lifetime = 30 * 60 * 1'000;
    session_ = std::move(fields);
    session_ends_ = now_milliseconds(cell_) + lifetime;
}

std::shared_ptr<void const> GrainActivation::session() const
{
    return now_milliseconds(cell_) < session_ends_ ? session_ : nullptr;
}

void GrainActivation::request_activation()
{
    bool const ends = cell_.phase.load(std::memory_order_relaxed) == Phase::stopping;
    activation_requested_ = incarnation_ == nullptr || ends;
}

void GrainActivation::tell(Listeners& listeners)
{
    for (auto& [who, work] : std::exchange(listeners, {})) {
        post_call(who, std::move(work));
    }
}

void GrainActivation::notify_when_active(Address who, std::shared_ptr<Call> work)
{
    activation_listeners_.emplace_back(who, std::move(work));
    bool const is_activated =
        incarnation_ && cell_.phase.load(std::memory_order_relaxed) != Phase::starting;
    if (is_activated && !activation_requested_) {
        tell(activation_listeners_);
    }
}

void GrainActivation::notify_when_inactive(Address who, std::shared_ptr<Call> work)
{
    deactivation_listeners_.emplace_back(who, std::move(work));
    if (!incarnation_) {
        tell(deactivation_listeners_);
    }
}

void GrainActivation::request_deactivation(DeactivationReason reason)
{
    if (incarnation_) {
        incarnation_->deactivation_requested = true;
        incarnation_->reason = reason;
    }
}

bool GrainActivation::begin_shutdown()
{
    if (!incarnation_ || std::exchange(incarnation_->is_shutting_down, true)) {
        return false;
    }
    request_deactivation(DeactivationReason::shutdown);
    return true;
}

void GrainActivation::deactivate_if_idle(std::int64_t instant)
{
    if (incarnation_ && !has_message(cell_) &&
        instant >= incarnation_->idle_since + type_.idle_timeout_ms) {
        request_deactivation(DeactivationReason::idle);
    }
}

DeactivationReason GrainActivation::end_reason() const
{
    return host_.is_stopping() ? DeactivationReason::shutdown : incarnation_->reason;
}

void GrainActivation::deactivated()
{
    // Replies that the object still holds fail when it is destroyed, without waiting for a commit.
    current().effects = nullptr;
    if (route_) {
        route_->deactivated();
    }
}

Option<String> GrainActivation::destination() const
{
    return route_ ? route_->destination() : none;
}

void GrainActivation::request_save()
{
    incarnation_->save_wanted = type_.persist != Persist::never;
}

bool GrainActivation::is_saved() const
{
    return !incarnation_->save_wanted && !incarnation_->erased_state && !commits_;
}

void GrainActivation::reload()
{
    if (type_.persist == Persist::never) {
        return;
    }
    StateReader reader{std::string_view(incarnation_->stored.rewind())};
    incarnation_->erased_state.reset();
    incarnation_->reminders = {};
    reader.read_field(Reminders::tag, incarnation_->reminders.stored);
    incarnation_->grain->decode(reader);
    incarnation_->unknown = reader.take_unknown();
}

void GrainActivation::erase()
{
    incarnation_->grain->construct();
    incarnation_->unknown = {};
    incarnation_->reminders = {};
    incarnation_->reminders_changed = false;
    if (type_.persist != Persist::never) {
        incarnation_->erased_state = std::make_unique<std::string>(incarnation_->encoded());
    }
}

Option<Timestamp> GrainActivation::stored_at() const
{
    return incarnation_->erased_state ? none : incarnation_->stored_at;
}

void Loading::await_suspend(std::coroutine_handle<> caller) noexcept
{
    suspend(activation_.cell(), caller, *this);
}

bool Loading::is_ready(Waiter const& waiter) noexcept
{
    return static_cast<Loading const&>(waiter).activation_.is_loaded();
}

void Saving::await_suspend(std::coroutine_handle<> caller) noexcept
{
    suspend(activation_.cell(), caller, *this);
}

bool Saving::is_ready(Waiter const& waiter) noexcept
{
    return static_cast<Saving const&>(waiter).activation_.is_saved();
}

GrainActivation& activation_of(Cell& cell) noexcept
{
    return static_cast<GrainActivation&>(*cell.cold_state->grain);
}

GrainActivation& own_activation()
{
    Cell& cell = current_cell();
    if (cell.cold_state == nullptr || cell.cold_state->grain == nullptr) {
        panic("P004", "only a grain has stored state");
    }
    return activation_of(cell);
}

} // namespace janus::detail
