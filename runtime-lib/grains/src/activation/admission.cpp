// Most functions in this file unlink messages from a grain's mailbox and fail them, through
// `drop_messages_if`. They differ in which messages they select. `pass_gate` also obtains the
// permit that a grain needs for a lookup or a load, and fails the asks that would wait too long.

#include "activation/admission.hpp"

#include <algorithm>
#include <utility>

#include <janus/detail/scheduler/current.hpp>
#include <janus/mailbox.hpp>

#include "activation/grain_host.hpp"
#include "activation/part_kind.hpp"
#include "message/dead_letter.hpp"
#include "message/effect_buffer.hpp"
#include "message/mailbox/admission.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "message/mailbox/receiving.hpp"
#include "message/observation/request_trace.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

namespace {

// Drops the selected messages from `*link` to the end of the mailbox.
template <class Predicate>
void drop_messages_if(Cell& cell, Envelope** link, AskError const& error, Predicate is_selected)
{
    absorb(cell);
    // The refusals must not be held back for the commit that is waiting for the store.
    WithoutCommit const at_once;
    while (Envelope* const envelope = *link) {
        if (is_selected(*envelope)) {
            *link = envelope->next;
            count_out(cell, *envelope);
            drop_silently(envelope, error);
        } else {
            link = &envelope->next;
        }
    }
}

// The messages in the private queue are admitted, and those in the inbox are new.
template <class Predicate> void refuse_new_asks_if(Cell& cell, Predicate needs_store)
{
    Envelope** link = &cell.queue;
    while (*link != nullptr) {
        link = &(*link)->next;
    }
    drop_messages_if(cell, link, AskError{AskError::StorageFailed{.maybe_committed = false}},
                     [&](Envelope& message) { return is_ask(message) && needs_store(message); });
}

// Returns true if the message's handler may cause a commit.
bool may_write(GrainType const& type, Envelope& message)
{
    return type.persist == Persist::turn &&
           (role_of_request(message) == RequestRole::call ||
            std::ranges::count(type.writing_messages, name_of_message(message)) != 0);
}

// Fails with `Overloaded` the asks for which the store could not activate the grain in time.
void refuse_late_activations(StoreGate& gate, GrainContext const& grain, StoreGate::Need need)
{
    if (!gate.is_busy()) {
        return;
    }
    auto const is_late = [&](Envelope& message) {
        if (!is_ask(message) || request_slot(message.slot)->is_abandoned()) {
            return false;
        }
        std::uint64_t const commits = may_write(grain.type(), message) ? 1 : 0;
        return !gate.admit(grain, *request_slot(message.slot),
                           {need.requests + commits, need.permit});
    };
    drop_messages_if(grain.cell(), &grain.cell().queue, AskError{AskError::Overloaded{}}, is_late);
}

// The caller sets `abandoned` and then reads `handler`, so one side sees the other's write. The
// loop ends because `has_message` drops an abandoned request from the front of the mailbox.
void wake_when_first_ask_is_abandoned(Cell& cell)
{
    while (has_message(cell) && is_ask(*cell.queue)) {
        ReplySlot& request = *request_slot(cell.queue->slot);
        request.handler.store(&cell);
        if (!request.is_abandoned()) {
            return;
        }
    }
}

StoreGate::Reason reason_for_permit(Cell& cell, bool is_urgent)
{
    if (is_urgent) {
        return StoreGate::Reason::urgent;
    }
    return has_message(cell) && is_ask(*cell.queue) ? StoreGate::Reason::ask
                                                    : StoreGate::Reason::send;
}

} // namespace

void refuse_new_asks(Cell& cell)
{
    refuse_new_asks_if(cell, [](Envelope&) { return true; });
}

void refuse_all_asks(Cell& cell)
{
    drop_messages_if(cell, &cell.queue, AskError{AskError::StorageFailed{.maybe_committed = false}},
                     &is_ask);
}

// A grain that is written in C++ lists no writing messages, so nothing is known about its asks.
bool is_read(GrainType const& type, Envelope& message)
{
    return is_ask(message) && !message.operations->is_for_runtime &&
           !type.writing_messages.empty() && !may_write(type, message);
}

std::string name_of_message(Envelope& envelope)
{
    PayloadOperations const& payload = *envelope.operations;
    return message_text(payload.type_name, payload.case_name(envelope.payload()));
}

void refuse_asks_if(Cell& cell, AskError const& error,
                    std::function<bool(Envelope&)> const& is_refused)
{
    drop_messages_if(cell, &cell.queue, error,
                     [&](Envelope& message) { return is_refused(message) && is_ask(message); });
}

void refuse_first_ask(Cell& cell, AskError const& error)
{
    Envelope* const ask = std::exchange(cell.queue, cell.queue->next);
    count_out(cell, *ask);
    WithoutCommit const at_once;
    drop_silently(ask, error);
}

bool refuse_queries_and_find_message(Cell& cell)
{
    auto const is_query = [](Envelope& message) {
        return role_of_request(message) == RequestRole::query;
    };
    while (has_message(cell)) {
        if (!is_query(*cell.queue)) {
            return true;
        }
        drop_messages_if(cell, &cell.queue, AskError{AskError::ActorDead{}}, is_query);
    }
    return false;
}

void drop_all_sends(GrainContext const& grain, AskError const& error)
{
    drop_messages_if(grain.cell(), &grain.cell().queue, error, [&](Envelope& message) {
        bool const is_send =
            is_plain_send(message) || is_admitted_mark(*request_slot(message.slot));
        if (is_send) {
            log_dead_letter(grain, name_of_message(message), error);
            LostMessages::report(address_of(grain.cell()));
        }
        return is_send;
    });
}

void admit_while_stalled(Cell& cell, bool is_store_away)
{
    refuse_new_asks_if(cell, [=](Envelope&) { return is_store_away; });
}

// Nothing is refused until the private queue is empty, so that a long queue is not walked for each
// message.
void refuse_new_writes(GrainContext const& grain)
{
    if (grain.type().persist != Persist::turn || grain.cell().queue != nullptr ||
        !grain.is_store_away(StoreAccess::write)) {
        return;
    }
    refuse_new_asks_if(grain.cell(), [&](Envelope& ask) { return may_write(grain.type(), ask); });
}

void refuse_late_writes(GrainContext const& grain, bool is_committing)
{
    StoreGate& gate = grain.store_gate();
    Cell& cell = grain.cell();
    while (gate.load().has_backlog() && has_message(cell) && is_ask(*cell.queue)) {
        Envelope* const ask = cell.queue;
        ReplySlot const& request = *request_slot(ask->slot);
        if (gate.load().surely_admits(request) || !may_write(grain.type(), *ask) ||
            gate.admit(grain, request, {.requests = is_committing ? 2U : 1U})) {
            return;
        }
        refuse_first_ask(cell, AskError{AskError::Overloaded{}});
    }
}

bool has_caller(Cell& cell)
{
    return cell.queue != nullptr && is_ask(*cell.queue) &&
           role_of_request(*cell.queue) != RequestRole::post;
}

bool pass_gate(StoreGate& gate, GrainContext const& grain, StorePermit& permit, bool is_urgent)
{
    // Otherwise the senders in line could fill the memory again and again before their receivers.
    is_urgent = is_urgent || (grain.host().memory_guard.is_short() && has_message(grain.cell()) &&
                              role_of_request(*grain.cell().queue) == RequestRole::post);
    StorePermit::State const before = permit.state;
    if (before == StorePermit::none) {
        permit.has_caller =
            has_caller(grain.cell()) || (grain.route() && grain.route()->has_remote_caller());
        refuse_late_activations(gate, grain, {.permit = is_urgent ? nullptr : &permit});
    }
    if (before != StorePermit::held &&
        !gate.try_acquire(permit, grain, reason_for_permit(grain.cell(), is_urgent))) {
        wake_when_first_ask_is_abandoned(grain.cell());
        return false;
    }
    if (before == StorePermit::wanted) {
        refuse_late_activations(gate, grain, {});
    }
    return true;
}

bool pass_store_gate(GrainContext const& grain, StorePermit& permit, bool is_urgent)
{
    if (permit.state == StorePermit::none) {
        permit.shard = static_cast<std::uint16_t>(grain.store_shard());
    }
    return pass_gate(grain.host().store_gates()[permit.shard], grain, permit, is_urgent);
}

void refuse_message(GrainContext const& grain, Envelope* envelope, AskError const& error)
{
    if (is_wanted_send(*envelope) && !grain.host().refuses_activations()) {
        log_dead_letter(grain, name_of_message(*envelope), error);
        LostMessages::report(address_of(grain.cell()));
    }
    drop_silently(envelope, error);
}

} // namespace janus::detail
