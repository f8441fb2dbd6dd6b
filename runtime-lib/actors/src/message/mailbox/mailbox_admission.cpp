#include "message/mailbox/mailbox_admission.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include <janus/detail/message/actor_kind.hpp>

#include "message/dead_letter.hpp"
#include "message/grain_directory.hpp"
#include "message/mailbox/exposed_requests.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "message/node_directory.hpp"
#include "message/observation/actor_name.hpp"
#include "message/runtime.hpp"
#include "seams/core_thresholds.hpp"

namespace janus::detail {

namespace {

// Reading the newest envelope races with its reuse, so the level counts only if the inbox has not
// changed meanwhile.
Level level_of_mailbox(Cell const& cell) noexcept
{
    for (;;) {
        std::uintptr_t const word = cell.inbox.load(std::memory_order_acquire);
        Level const level = inbox_level(word) + cell.backlog.load(std::memory_order_relaxed);
        if (reload_inbox(cell) == word) {
            return level;
        }
    }
}

// A probe can also leave its mailbox through a refusal or a crash, which completes it.
bool is_waiting(SharedRequest const& probe) noexcept
{
    return probe != nullptr && probe->state.load(std::memory_order_relaxed) == ReplySlot::open;
}

} // namespace

std::optional<AskError> MailboxAdmission::judge(Address to, Envelope& ask)
{
    ReplySlot& request = *request_slot(ask.slot);
    if (to.is_grain() && to.cell->generation.load(std::memory_order_acquire) != to.generation) {
        to = present_address(to);
    }
    if (to.cell == nullptr ||
        to.cell->generation.load(std::memory_order_acquire) != to.generation) {
        return std::nullopt;
    }
    Level const level = level_of_mailbox(*to.cell) + one_message;
    ActorKind const& kind = *to.cell->kind.load(std::memory_order_relaxed);
    // A mailbox that drops its oldest messages prefers the new ask to those ahead of it.
    bool const evicts =
        kind.limits.policy == MailboxPolicy::drop_oldest && !is_exposed_request(*to.cell, ask);
    if (level < min_checked_level || evicts || was_quick_for(*to.cell, request.deadline)) {
        return std::nullopt;
    }
    Runtime& runtime = *to.cell->runtime;
    Duration const now = nanoseconds(runtime.elapsed_nanoseconds());
    std::optional<Duration> const delay =
        find_excessive_delay(to, request, messages_of(level), now);
    if (!delay) {
        return std::nullopt;
    }
    // The callers who have filled the mailbox are refused, and not whoever comes after them.
    if (ExposedRequests* const exposed = exposed_requests_of(*to.cell)) {
        std::int64_t const all = messages_of(level);
        std::int64_t const excess = exposed->count_beyond_share(to.generation, ask);
        std::int64_t const fair_delay =
            delay->nanoseconds() / all * std::max(all - excess, std::int64_t{1});
        if (excess != 0 && fair_delay <= time_left(request, now).nanoseconds() / 2) {
            return std::nullopt;
        }
    }
    if (to.is_grain() && runtime.grains->lacks_store(to.generation)) {
        return AskError{AskError::StorageFailed{false}}; // the outage has been logged
    }
    auto const receiver = [&] { return name_for_log(to, kind.name); };
    runtime.overload.add(OverloadReport::Queue::mailbox, kind.name, receiver, [&] {
        return OverloadReport::delay_text("in its mailbox", *delay, time_left(request, now));
    });
    return AskError{AskError::Overloaded{}};
}

// If no probe is waiting, the ask becomes the probe and is admitted. Otherwise an outdated
// measurement could refuse all the asks that would correct it.
std::optional<Duration> MailboxAdmission::find_excessive_delay(Address to, ReplySlot& request,
                                                               std::uint32_t messages, Duration now)
{
    // Releasing a request may run the program's destructors, so these two outlive the lock.
    Mailboxes unused;
    SharedRequest former_probe;
    Shard& shard = shard_of(*to.cell);
    LockGuard const guard(shard.lock);
    unused = take_unused(shard, now);
    Measured& mailbox = shard.mailboxes[to.cell];
    DelayPredictor& predictor = mailbox.predictor;
    mailbox.last_used = now;
    bool const is_other_actor = std::exchange(mailbox.generation, to.generation) != to.generation;
    if (is_other_actor) {
        predictor = {};
    }
    Duration const left = time_left(request, now);
    if (is_other_actor || !is_waiting(mailbox.probe)) {
        request.is_probe = true;
        former_probe = std::exchange(mailbox.probe, share(request));
        mailbox.messages = messages;
        if (messages <= messages_of(min_checked_level)) {
            predictor.on_drained(now);
        }
        predictor.begin_round(now);
    } else {
        Duration delay = predictor.predict(messages, now);
        // A mailbox that is shrinking has not stopped, so the age of its round overstates the wait.
        if (messages < mailbox.messages) {
            delay = std::min(
                delay, predictor.predict_from_progress(messages, mailbox.messages - messages, now));
        }
        if (!predictor.admit(delay, left, now)) {
            return delay;
        }
    }
    if (predictor.slow_time(now) * DelayPredictor::max_extrapolation * 2 <= left) {
        quick_[number_of(*to.cell) % quick_.size()].store(stamp_of(*to.cell, request.deadline),
                                                          std::memory_order_relaxed);
    }
    return std::nullopt;
}

// The table is swept whenever it has doubled, which costs constant time for each entry.
MailboxAdmission::Mailboxes MailboxAdmission::take_unused(Shard& shard, Duration now)
{
    Mailboxes unused;
    if (shard.mailboxes.size() >= CoreThresholds::min_mailboxes_to_sweep() + shard.sweep_at_size) {
        for (auto next = shard.mailboxes.begin(); next != shard.mailboxes.end();) {
            auto const entry = next++;
            if (!is_waiting(entry->second.probe) &&
                now - entry->second.last_used > DelayPredictor::memory_after_refusal) {
                unused.insert(shard.mailboxes.extract(entry));
            }
        }
        shard.sweep_at_size = 2 * shard.mailboxes.size();
    }
    return unused;
}

// The envelope still owns the slot, so releasing the probe here destroys nothing.
void MailboxAdmission::end_probe(Cell const& cell, ReplySlot& probe) noexcept
{
    probe.is_probe = false;
    Duration const now = nanoseconds(cell.runtime->elapsed_nanoseconds());
    Shard& shard = shard_of(cell);
    LockGuard const guard(shard.lock);
    auto const found = shard.mailboxes.find(&cell);
    if (found == shard.mailboxes.end() || found->second.probe.get() != &probe) {
        return;
    }
    Measured& mailbox = found->second;
    mailbox.probe.reset();
    mailbox.last_used = now;
    mailbox.predictor.end_round(mailbox.messages, now);
    if (mailbox.predictor.slow_time(now) * DelayPredictor::max_extrapolation <
        DelayPredictor::min_refused_delay) {
        shard.mailboxes.erase(found);
    }
}

// An interleaved ask bypasses the mailbox.
bool try_refuse_late_ask(Address to, Envelope* envelope) noexcept
{
    if (to.cell == nullptr || is_elsewhere(to) || !is_ask(*envelope) ||
        (envelope->slot & interleaves) != 0) {
        return false;
    }
    std::optional<AskError> const error = to.cell->runtime->mailbox_admission.judge(to, *envelope);
    if (error) {
        drop_silently(envelope, *error);
    }
    return error.has_value();
}

void end_probe(Cell const& cell, ReplySlot& probe) noexcept
{
    cell.runtime->mailbox_admission.end_probe(cell, probe);
}

} // namespace janus::detail
