#include "message/observation/simulation_observer.hpp"
#include "message/runtime.hpp"
#include "supervision/supervisor_body.hpp"
#include "supervision/supervisor_rules.hpp"

namespace janus::detail {

namespace {

ChildRules rules_of(ChildSpec const& spec)
{
    Shutdown const shutdown = spec.shutdown_limit();
    return {.id = spec.id().to_std(),
            .restart = spec.restart_policy(),
            .significant = spec.is_significant(),
            .is_pool = spec.is_pool(),
            .restarts_on_pledge = spec.restarts_on_pledge(),
            .shutdown = shutdown.is_infinite() ? -1
                        : shutdown.is_brutal() ? 0
                                               : shutdown.time().millis(),
            .start_timeout = spec.start_limit().millis()};
}

} // namespace

void SupervisorBody::show_rules(SimulationObserver& sim_observer, Intensity intensity) const
{
    std::vector<ChildRules> children(children_.size() + pools_.size());
    for (auto const& [order, child] : children_) {
        children[order.position] = rules_of(child.spec);
    }
    for (Pool const& pool : pools_) {
        children[pool.position] = rules_of(pool.spec);
    }
    sim_observer.supervises(cell(),
                            {.strategy = strategy_,
                             .auto_shutdown = auto_shutdown_,
                             .max_restarts = intensity.max_restarts,
                             .period = intensity.period.millis(),
                             .base = backoff_.base().millis(),
                             .cap = backoff_.cap().millis(),
                             .jitter = backoff_.jitter(),
                             .reset_after = backoff_.reset_after().millis()},
                            std::move(children));
}

void SupervisorBody::trace(TraceEvent::Kind kind, ChildRecord const* child,
                           ExitReason const* reason, std::string_view text) const noexcept
{
    Tracer* const tracer = cell().runtime->tracer();
    SimulationObserver* const sim_observer = cell().runtime->sim_observer();
    if (tracer == nullptr && sim_observer == nullptr) {
        return;
    }
    TraceEvent event;
    event.kind = kind;
    event.elapsed = milliseconds(now());
    event.actor = pid_of(address_of(cell()));
    event.name = name_;
    event.reason = reason;
    event.text = text;
    if (child != nullptr) {
        event.child = pid_of(child->address);
        event.id = child->spec.id().view();
        event.restart_delay = milliseconds(child->last_delay);
        event.row = child->row;
    }
    if (tracer != nullptr) {
        tracer->event(event);
    }
    if (sim_observer != nullptr) {
        sim_observer->supervisor_event(cell(), event, child != nullptr && child->is_grain());
    }
}

} // namespace janus::detail
