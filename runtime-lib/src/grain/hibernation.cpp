#include "grain/hibernation.hpp"

#include "actor/cold_state.hpp"
#include "actor/lifecycle.hpp"
#include "grain/grain_host.hpp"
#include "grain/incarnation.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

namespace {

// An empty call is enough to resume the grain, which then notices that it has timed out.
void on_idle_timeout(WheelEntry& timer) noexcept
{
    auto const& self = static_cast<Hibernation const&>(timer);
    if (self.wheel != nullptr) {
        post_call(present_address({self.cell, self.generation}), make_call([](Cell&) {}));
    }
}

// Returns true if nothing refers to this particular cell or keeps state in it.
bool is_unattached(ColdState const& cold_state)
{
    return cold_state.monitors.empty() && cold_state.watching.empty() && cold_state.links.empty() &&
           !has_notices(cold_state) && cold_state.pending_callbacks.empty() &&
           cold_state.timers.are_over() && cold_state.full_target.cell == nullptr &&
           !cold_state.traps_exits && !cold_state.awaits_token && !cold_state.stop_requested &&
           !cold_state.stop_grace && !cold_state.crashes && !cold_state.loose_tasks &&
           !cold_state.strand && cold_state.iterations == 0;
}

} // namespace

bool GrainActivation::may_hibernate() const
{
    return type_.hibernates && !route_ && !alarm_ && !commits_ && deactivation_listeners_.empty() &&
           !loading_.load(std::memory_order_acquire) && !incarnation_->reminders_changed &&
           incarnation_->reminders.is_empty() && incarnation_->unknown.is_empty() &&
           incarnation_->newer_revision == 0 && cell_.waiter->ready == nullptr &&
           moment_in_receive() == Moment::at_rest && is_unattached(*cell_.cold_state);
}

bool GrainActivation::hibernate()
{
    auto kept = std::make_unique<Hibernation>();
    kept->generation = address_of(cell_).generation;
    kept->action = &on_idle_timeout;
    arm(*kept, cell_, incarnation_->idle_since + type_.idle_timeout_ms);
    return host_.try_release(cell_, [&] {
        current().effects = nullptr;
        destroy_frames(cell_);
        kept->grain.reset(static_cast<Grain*>(std::exchange(cell_.body, nullptr)));
        kept->grain->set_activation(nullptr);
        kept->stored = std::move(incarnation_->stored);
        kept->etag = incarnation_->etag;
        kept->epoch = incarnation_->epoch;
        kept->stored_at = incarnation_->stored_at;
        kept->idle_since = incarnation_->idle_since;
        return std::move(kept);
    });
}

void GrainActivation::resume(std::unique_ptr<Hibernation> kept)
{
    incarnation_ = std::make_unique<Incarnation>();
    incarnation_->stored = std::move(kept->stored);
    incarnation_->etag = kept->etag;
    incarnation_->epoch = kept->epoch;
    incarnation_->stored_at = kept->stored_at;
    incarnation_->idle_since = kept->idle_since;
    // Do not hibernate again at once, because the message that resumed the grain has yet to arrive.
    incarnation_->hibernates_at = now_milliseconds(cell_) + 1'000;
    incarnation_->untouched = true;
    kept->grain->set_activation(this);
    cell_.body = kept->grain.release();
    incarnation_->resumed_from = std::move(kept);
    // The cell is set up as if it were waiting for a message, so that the first message also passes
    // through `before_wait`.
    cell_.next = cell_.root = cell_.body->run().release();
    static constinit Waiter first{nullptr, true};
    cell_.waiter = &first;
    cell_.phase.store(Phase::running, std::memory_order_relaxed);
}

} // namespace janus::detail
