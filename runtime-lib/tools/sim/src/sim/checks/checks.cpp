#include "sim/checks/checks.hpp"

#include <fmt/format.h>

#include <janus/detail/scheduler/current.hpp>

#include "message/runtime.hpp"
#include "sim/faults/handler_crashes.hpp"

namespace janus::detail {

namespace {

// Returns null unless the cell belongs to a grain in a cluster.
GrainActivation* clustered_grain_of(Cell* cell)
{
    GrainActivation* const grain = grain_of(cell);
    return grain != nullptr && cell->runtime->nodes != nullptr ? grain : nullptr;
}

} // namespace

void Checks::reports(Cell& cell, std::string_view event, Envelope const* message)
{
    if (listener != nullptr && cell.owner != Owner::peer) {
        listener->on_event(cell, event, message);
    }
}

void Checks::arrives(Crossing const& message)
{
    if (std::optional<std::int64_t> const left = order.arrives(message)) {
        backpressure.arrives(message, *left);
        monitors.arrives(message.envelope, order.serial_of(message.envelope));
    }
}

void Checks::takes(Cell& cell, Envelope const& envelope)
{
    if (listener != nullptr && cell.owner != Owner::peer) {
        listener->on_message(cell, envelope);
    }
    if (handler_crashes != nullptr) {
        handler_crashes->takes(cell, envelope);
    }
    executions_.takes(cell, envelope);
    monitors.takes(envelope);
    if (cell.runtime->nodes != nullptr) {
        order.takes(cell, envelope);
    }
    if (GrainActivation* const grain = clustered_grain_of(&cell)) {
        commits.takes(*grain);
        activations.takes(*grain);
        progress.ends_wait_of_message(*grain);
    }
}

void Checks::drops(Envelope const& envelope)
{
    if (handler_crashes != nullptr) {
        handler_crashes->drops(envelope);
    }
    order.drops(envelope);
    monitors.departs(envelope, 0);
    if (GrainActivation const* const grain = clustered_grain_of(current().cell)) {
        progress.ends_wait_of_message(*grain);
    }
}

void Checks::spawns(Cell const& parent, Cell const& child, bool is_actor)
{
    if (handler_crashes != nullptr) {
        handler_crashes->spawns(parent, child, is_actor);
    }
}

void Checks::serves(Cell const& task, ServedRequest const& request)
{
    if (handler_crashes != nullptr) {
        handler_crashes->serves(task, request);
    }
}

void Checks::responds(Cell const& task)
{
    if (handler_crashes != nullptr) {
        handler_crashes->responds(task);
    }
}

void Checks::wakes(GrainActivation& grain)
{
    if (listener != nullptr) {
        listener->on_activation(grain);
    }
    commits.wakes(grain);
    activations.wakes(grain);
    progress.wakes(grain);
}

// A node outside of a cluster has its own store, which does not report its writes to the checks.
void Checks::writes(GrainActivation& grain, std::uint64_t write_id)
{
    if (grain.route() != nullptr) {
        commits.writes(grain, write_id);
    }
    times_.writes(grain);
}

void Checks::expires(Cell& grain, std::string_view what, Timestamp end)
{
    times_.expires(activation_of(grain), what, end);
}

void Checks::contains_panic(std::string_view report)
{
    if (listener != nullptr) {
        listener->on_contained_panic(report);
    }
}

void Checks::supervises(Cell& cell, SupervisorRules const& rules, std::vector<ChildRules> children)
{
    supervisors_.erase(&cell);
    supervisors_.try_emplace(&cell, rules, std::move(children));
}

void Checks::resets_start_limit(Cell& cell, std::string_view child, std::int64_t limit)
{
    if (auto const model = supervisors_.find(&cell); model != supervisors_.end()) {
        model->second.reset_start_limit(child, limit);
    }
}

void Checks::supervisor_event(Cell& cell, TraceEvent const& event, bool is_grain)
{
    auto const model = supervisors_.find(&cell);
    if (model == supervisors_.end() || event.kind == TraceEvent::Kind::supervisor_begins) {
        return;
    }
    try {
        model->second.see(event, is_grain);
        if (model->second.is_over()) {
            supervisors_.erase(model);
        }
    } catch (Difference const& difference) {
        verdict_.record_violation(fmt::format("a supervisor breaks its rules: {} at{}",
                                              difference.what(), to_line(event)));
        supervisors_.erase(model);
    }
}

} // namespace janus::detail
