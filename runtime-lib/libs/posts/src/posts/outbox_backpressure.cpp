#include "posts/outbox_backpressure.hpp"

#include <algorithm>

#include "activation/admission.hpp"
#include "activation/grain_host.hpp"
#include "actor/cold_state.hpp"
#include "message/call_chain.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "message/mailbox/mailbox_admission.hpp"
#include "seams/backoff.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

// A cell that leaves messages in its mailbox is not woken by new ones, so it must look for them.
constexpr Duration full_mailbox_poll_interval = milliseconds(50);
// A slow receiver looks like a cycle. The time doubles with each stall that was not worth
// resolving, so that such an outbox grows only with the logarithm of the time.
constexpr Duration min_stall_time = milliseconds(100);
constexpr Duration max_stall_time = days(1);
// So many messages pass after a stall if the last attempt has not helped.
constexpr std::uint32_t small_allowance = 16;
// The asks of posts' handlers may take the outbox to this multiple of its limits. It is generous
// because each of them takes the sends before it along.
constexpr std::int64_t reserve_factor = 16;
// These stop an endless loop before it uses up the node's memory.
constexpr std::int64_t max_pending_posts = 1'000'000;
constexpr std::size_t max_pending_post_bytes = std::size_t{256} << 20;

} // namespace

void OutboxBackpressure::on_post()
{
    if (state_.stored().outbox.len() > max_pending_posts ||
        state_.outbox_bytes() > max_pending_post_bytes) {
        panic("P006", "a grain stores its posts in its row, and this turn would leave more than "
                      "1,000,000 posts or 256 MiB there; post them over several turns");
    }
    // While a hook runs, the number is still that of an earlier message.
    auto const& interrupted = grain_.cell().cold_state->interrupted;
    if (interrupted.empty() || interrupted.back().by_message) {
        posting_messages_.set(message_number(grain_.cell()));
    }
}

void OutboxBackpressure::on_message_end()
{
    if (congestion_ && congestion_->allowance != 0) {
        --congestion_->allowance;
    }
}

bool OutboxBackpressure::may_post(Envelope& message) const
{
    if (message.operations->is_for_runtime || is_read(grain_.type(), message)) {
        return false;
    }
    std::string const name = name_of_message(message);
    for (std::uint8_t number = 1; number < max_message_number; ++number) {
        if (posting_messages_[number] && grain_.type().kind->message_name(number) == name) {
            return true;
        }
    }
    return posting_messages_[max_message_number]; // which stands for all further messages
}

// The handler of a post may be unable to end without its ask.
bool OutboxBackpressure::has_reserve_for(ReplySlot const& request) const
{
    return post_served_by(&request) != nullptr && !state_.is_full(grain_.type(), reserve_factor);
}

bool OutboxBackpressure::refuses(Envelope& message, ReplySlot const& request) const
{
    return state_.is_full(grain_.type()) && may_post(message) && !has_reserve_for(request);
}

bool OutboxBackpressure::hold_messages()
{
    if (!state_.is_full(grain_.type())) {
        congestion_.reset();
        progress_.is_stalled = false;
        return false;
    }
    if (!congestion_) {
        congestion_ = std::make_unique<Congestion>();
        congestion_->progress_at = grain_.now();
    }
    Cell& cell = grain_.cell();
    while (has_message(cell) && is_ask(*cell.queue) &&
           refuses(*cell.queue, *request_slot(cell.queue->slot))) {
        refuse_first_ask(cell, AskError{AskError::MailboxFull{}});
    }
    if (congestion_->allowance != 0 || !has_message(cell) || is_ask(*cell.queue) ||
        !may_post(*cell.queue)) {
        return false;
    }
    if (!congestion_->poll || congestion_->poll->has_ended()) {
        congestion_->poll.emplace(cell, full_mailbox_poll_interval);
    }
    serve_asks_behind_send();
    resolve_stall();
    return congestion_->allowance == 0;
}

// An ask must not overtake the send that is held, so it either fails or takes the send along.
void OutboxBackpressure::serve_asks_behind_send()
{
    std::uint32_t position = 0;
    refuse_asks_if(grain_.cell(), AskError{AskError::MailboxFull{}}, [&](Envelope& message) {
        bool const is_taken = message.operations->is_for_runtime &&
                              grain_.host().try_intercept(grain_.cell(), message);
        if (is_taken) { // a part may keep the request for long, but it has left the mailbox
            end_probe_if_any(grain_.cell(), message);
        }
        if (is_ask(message) && (is_taken || !has_reserve_for(*request_slot(message.slot)))) {
            return true;
        }
        ++position;
        if (is_ask(message)) {
            congestion_->allowance = position;
        }
        return false;
    });
}

void OutboxBackpressure::resolve_stall()
{
    // Only a full outbox holds messages back, and so may have to exceed its limit.
    JANUS_ASSERT(state_.is_full(grain_.type()));
    Congestion& congestion = *congestion_;
    if (std::exchange(congestion.acknowledged, progress_.acknowledged) != progress_.acknowledged) {
        congestion.progress_at = grain_.now();
        congestion.has_progressed = true;
    }
    std::int64_t const length = state_.stored().outbox.len();
    if (length < congestion.length_at_stall) {
        congestion.stalls = 0;
    }
    // Senders on other nodes continue only when the mailbox is half empty.
    settle_consumed(grain_.cell());
    MailboxLimits const& limits = grain_.type().kind->limits;
    Level const level = grain_.cell().backlog.load(std::memory_order_relaxed);
    std::uint32_t const waiting = messages_of(level);
    if ((waiting <= limits.messages / 2 && weight_of(level) <= limits.weight / 2) ||
        grain_.now() - congestion.progress_at <
            exponential_delay(min_stall_time, max_stall_time, congestion.stalls)) {
        return;
    }
    std::uint32_t allowance = waiting - std::min(waiting, limits.messages) / 2;
    if (!std::exchange(congestion.has_progressed, false)) {
        allowance = std::min(allowance, small_allowance);
    }
    congestion.allowance = std::max(congestion.allowance, allowance);
    congestion.progress_at = grain_.now();
    congestion.length_at_stall = length;
    ++congestion.stalls;
    progress_.is_stalled = true;
}

} // namespace janus::detail
