// Walks the chain of requests to detect and describe deadlocks, and lets a `@reentrant` request
// bypass the mailbox of an actor that is waiting for it.

#include "message/call_chain.hpp"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include <fmt/format.h>

#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/message/envelope.hpp>

#include "message/effect_buffer.hpp"
#include "message/mailbox/admission.hpp"
#include "message/mailbox/receiving.hpp"
#include "message/node_directory.hpp"
#include "message/observation/log.hpp"
#include "message/observation/request_trace.hpp"
#include "message/runtime.hpp"
#include "message/signal.hpp"
#include "scheduler/this_thread.hpp"

namespace janus::detail {

namespace {

std::string actor_text(Cell const& cell)
{
    std::string_view const name = shown_name(cell.actor_kind().name);
    return fmt::format("{} <{}>", name.empty() ? "actor" : name,
                       cell.number.load(std::memory_order_relaxed));
}

// Call it in the grain's turn, after its ask to `receiver` has timed out.
void report_if_asked_by(Cell& grain, Address receiver)
{
    // An overloaded grain has both many timeouts and a long mailbox.
    constexpr int max_searched_requests = 1'000;
    RemoteActors* const remote = grain.runtime->remote_actors;
    int searched = 0;
    ReplySlot const* const found = find_waiting_request(grain, [&](ReplySlot const& request) {
        return ++searched > max_searched_requests || closes_cycle(request, receiver) ||
               (remote != nullptr && remote->waits_for(receiver, request));
    });
    if (found != nullptr && searched <= max_searched_requests) {
        grain.runtime->warn(fmt::format(
            "deadlock: {} and {} asked each other at the same time, and waited until an ask timed "
            "out. Use `post` instead of `ask` in at least one direction",
            name_for_log(address_of(grain)), name_for_log(receiver)));
    }
}

} // namespace

bool was_made_by(ReplySlot const& request, Address actor) noexcept
{
    return request.waiter_generation == actor.generation &&
           (request.waiter == actor.cell || actor.is_grain());
}

bool closes_cycle(ReplySlot const& request, Address to) noexcept
{
    ReplySlot const* link = &request;
    while (!was_made_by(*link, to)) {
        link = link->parent;
        if (link == nullptr || !is_awaited(*link)) {
            return false;
        }
    }
    return true;
}

ReplySlot const* post_served_by(ReplySlot const* request) noexcept
{
    for (ReplySlot const* link = request;
         link != nullptr && (link == request || !link->has_reply()); link = link->parent) {
        if (link->is_post) {
            return link;
        }
    }
    return nullptr;
}

// Refusing such an ask could block the grain forever, because its mailbox may be full until its
// posts are delivered, and their delivery waits for this ask.

// There are only as many such asks as there are running handlers of posts.
bool may_exceed_limit(Cell const& cell, Envelope const& envelope) noexcept
{
    return cell.current_owner() == Owner::grain && is_ask(envelope) &&
           cell.actor_kind().limits.policy == MailboxPolicy::suspend &&
           post_served_by(request_slot(envelope.slot)) != nullptr;
}

String cycle_text(ReplySlot const& request, Address to)
{
    std::string text = actor_text(*to.cell);
    for (ReplySlot const* link = &request; link != nullptr; link = link->parent) {
        if (link->waiter != nullptr) {
            text.insert(0, actor_text(*link->waiter) + " -> ");
        } else if (!link->operations->is_request && !is_trace_mark(*link)) {
            text.insert(0, "an actor on another node -> ");
        }
        if (was_made_by(*link, to)) {
            break;
        }
    }
    return String(text);
}

void report_crossing_asks(ReplySlot const& request)
{
    // An outer caller with the same deadline may cancel the request just before it times out.

    constexpr Duration tolerance = milliseconds(100);
    Current const& now = this_thread();
    if (now.cell == nullptr || now.cell != request.waiter || now.effects == nullptr ||
        now.effects->last_ask.slot != &request ||
        request.deadline > now.cell->runtime->elapsed_milliseconds() + tolerance.millis()) {
        return;
    }
    Address const receiver = now.effects->last_ask.to;
    if (now.effects->task == nullptr) {
        report_if_asked_by(*now.cell, receiver);
    } else {
        post_call(address_of(now.effects->task->grain()),
                  make_call([receiver](Cell& grain) { report_if_asked_by(grain, receiver); }));
    }
}

bool is_reentrant(Cell const& cell, Envelope& envelope) noexcept
{
    auto const messages = cell.actor_kind().reentrant;
    // The state of a starting or stopping actor is incomplete.
    if (messages.empty() || cell.current_phase() != Phase::running) {
        return false;
    }
    std::string_view const type = envelope.operations->type_name;
    std::string_view const name = envelope.operations->case_name(envelope.payload());
    return std::any_of(messages.begin(), messages.end(), [&](std::string_view message) {
        return message.size() == type.size() + 1 + name.size() && message.starts_with(type) &&
               message.ends_with(name);
    });
}

void post_interleaved(Address to, Envelope* envelope) noexcept
{
    auto signal = std::make_unique<Signal>(Signal::Kind::interleave);
    signal->envelope = envelope;
    post_signal(to, std::move(signal));
}

} // namespace janus::detail
