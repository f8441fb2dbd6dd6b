#include "sim/checks/execution_check.hpp"

#include <fmt/format.h>

#include "activation/incarnation.hpp"
#include "actor/cold_state.hpp"
#include "message/observation/actor_name.hpp"

namespace janus::detail {

namespace {

// Encoding a growing state before every request would take quadratic time.
constexpr std::size_t max_compared_field_bytes = 8 << 10;

// Returns nothing for a plain actor, and for a state that cannot be encoded.
std::optional<std::string> stored_fields_in(Cell& cell)
try {
    if (cell.cold_state == nullptr || cell.cold_state->grain == nullptr ||
        cell.phase != Phase::running || activation_of(cell).type().persist == Persist::never) {
        return std::nullopt;
    }
    StateWriter writer;
    activation_of(cell).incarnation().state().object->encode(writer);
    return writer.take();
} catch (...) {
    return std::nullopt;
}

} // namespace

void ExecutionCheck::takes(Cell& cell, Envelope const& envelope)
{
    Handler& handler = handlers_[&cell];
    std::uint32_t const generation = address_of(cell).generation;
    handler = {.request = request_slot(envelope.slot),
               .generation = generation,
               .is_large = handler.is_large && handler.generation == generation};
    if (handler.request == nullptr || !handler.request->operations->is_request) {
        return;
    }
    count_for_caller(*handler.request, 1);
    if (!handler.is_large) {
        handler.fields = stored_fields_in(cell);
        handler.is_large = handler.fields && handler.fields->size() > max_compared_field_bytes;
    }
}

void ExecutionCheck::count_for_caller(ReplySlot const& request, int change)
{
    auto const caller = handlers_.find(request.waiter);
    if (caller != handlers_.end() && request.parent != nullptr &&
        caller->second.request == request.parent) {
        caller->second.executed_asks += change;
    }
}

void ExecutionCheck::denies(Cell& cell, ReplySlot const& request)
{
    if (request_slot(cell.request) != &request) {
        return;
    }
    count_for_caller(request, -1);
    Handler const& handler = handlers_[&cell];
    if (handler.request != &request || handler.generation != address_of(cell).generation ||
        cell.phase != Phase::running) {
        return;
    }
    bool const has_changed = handler.fields && handler.fields != stored_fields_in(cell);
    if (has_changed || handler.executed_asks > 0) {
        verdict_.record_violation(fmt::format(
            "{} reports a request as not executed, although {}", name_for_log(address_of(cell)),
            has_changed ? "it has changed its state" : "one of its own asks was handled"));
    }
}

} // namespace janus::detail
