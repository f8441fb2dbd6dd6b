#include "grain/admission.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include <janus/detail/scheduler/current.hpp>

#include "grain/grain_host.hpp"
#include "message/admitted_mark.hpp"
#include "message/dead_letter.hpp"
#include "message/inbox_level.hpp"
#include "message/receiving.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

namespace {

std::string name_of_message(Envelope& envelope)
{
    PayloadOperations const& payload = *envelope.operations;
    return message_text(payload.type_name, payload.case_name(envelope.payload()));
}

// Drops the selected messages from `*link` to the end of the mailbox.
template <class Predicate>
void drop_messages_if(Cell& cell, Envelope** link, AskError const& error, Predicate is_selected)
{
    absorb(cell);
    // The refusals must not be held back for the commit that is waiting for the store.
    EffectBuffer* const effects = std::exchange(current().effects, nullptr);
    while (Envelope* const envelope = *link) {
        if (is_selected(*envelope)) {
            *link = envelope->next;
            count_out(cell, *envelope);
            drop_silently(envelope, error);
        } else {
            link = &envelope->next;
        }
    }
    current().effects = effects;
}

// The messages in the private queue are admitted, and those in the inbox are new.
template <class Predicate> void refuse_new_asks_if(Cell& cell, Predicate needs_store)
{
    Envelope** link = &cell.queue;
    while (*link != nullptr) {
        link = &(*link)->next;
    }
    drop_messages_if(cell, link, AskError{AskError::StorageFailed{false}},
                     [&](Envelope& message) { return is_ask(message) && needs_store(message); });
}

} // namespace

void refuse_new_asks(Cell& cell)
{
    refuse_new_asks_if(cell, [](Envelope&) { return true; });
}

void refuse_all_asks(Cell& cell)
{
    drop_messages_if(cell, &cell.queue, AskError{AskError::StorageFailed{false}}, &is_ask);
}

void drop_all_sends(GrainContext const& grain, AskError const& error)
{
    drop_messages_if(grain.cell(), &grain.cell().queue, error, [&](Envelope& message) {
        bool const is_send = message.slot == 0 || is_admitted_mark(*request_slot(message.slot));
        if (is_send) {
            log_dead_letter(grain, name_of_message(message), error);
        }
        return is_send;
    });
}

void admit_while_stalled(Cell& cell, bool is_store_away)
{
    refuse_new_asks_if(cell, [=](Envelope&) { return is_store_away; });
}

// It waits until the private queue is empty, so that a long queue is not walked for each message.
void refuse_new_writes(GrainContext const& grain)
{
    if (grain.type().persist != Persist::turn || grain.cell().queue != nullptr ||
        !grain.host().outage().is_away(StoreAccess::write)) {
        return;
    }
    refuse_new_asks_if(grain.cell(), [&](Envelope& ask) {
        return std::ranges::count(grain.type().writing_messages, name_of_message(ask)) != 0;
    });
}

void log_dead_letter(GrainContext const& grain, std::string const& message, AskError const& error)
{
    grain.runtime().warn(fmt::format("dead letter: {} to {}, which failed with {}", message,
                                     grain.text(), error.name().view()));
}

void refuse_message(GrainContext const& grain, Envelope* envelope, AskError const& error)
{
    // A send has a slot only if it is a marker, a timer's message or part of a call chain.
    ReplySlot const* const slot = request_slot(envelope->slot);
    bool const is_withdrawn = slot != nullptr && slot->is_abandoned();
    if (!is_ask(*envelope) && !is_withdrawn && !grain.host().refuses_activations()) {
        log_dead_letter(grain, name_of_message(*envelope), error);
    }
    drop_silently(envelope, error);
}

void refuse_all_messages(GrainContext const& grain, AskError const& error)
{
    Cell& cell = grain.cell();
    absorb(cell);
    while (Envelope* const envelope = cell.queue) {
        cell.queue = envelope->next;
        refuse_message(grain, envelope, error);
    }
    forget_level(cell);
}

} // namespace janus::detail
