#include "message/mailbox/admission.hpp"

#include <algorithm>

#include <fmt/format.h>

#include <janus/detail/message/actor_kind.hpp>

#include "message/dead_letter.hpp"
#include "message/grain_directory.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "message/node_directory.hpp"
#include "message/observation/log.hpp"
#include "message/observation/request_trace.hpp"
#include "message/runtime.hpp"
#include "seams/threshold.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

// -- the prediction of delays

namespace {

// Times are limited to this, so that multiplying them cannot overflow.
constexpr Duration max_predicted_time = days(1);

} // namespace

Duration time_left(ReplySlot const& request, Duration now) noexcept
{
    return milliseconds(
        std::clamp<std::int64_t>(request.deadline - now.millis(), 0, max_predicted_time.millis()));
}

void DelayPredictor::begin_round(Duration now) noexcept
{
    if (now - last_round_ended_ > memory) {
        on_drained(now);
    }
    round_began_ = now;
}

void DelayPredictor::on_drained(Duration now) noexcept
{
    if (!has_refused_within(memory_after_refusal, now)) {
        recent_round_time_ = {};
        recent_nanoseconds_ = recent_items_ = 0;
    }
}

// One short round does not erase the history, because cheap and expensive batches may alternate.
void DelayPredictor::end_round(std::uint64_t items, Duration now) noexcept
{
    JANUS_ASSERT(is_in_round());
    constexpr double max_decay = 0.75;
    constexpr Duration whole_history = seconds(2); // a round of this length replaces all others
    Duration const time = round_age(now);
    recent_round_time_ = std::max(time, nanoseconds(recent_round_time_.nanoseconds() / 2));
    last_round_ended_ = now;
    round_began_.reset();
    auto const spent = static_cast<double>(time.nanoseconds());
    double const decay =
        std::clamp(1 - spent / static_cast<double>(whole_history.nanoseconds()), 0.0, max_decay);
    recent_nanoseconds_ = recent_nanoseconds_ * decay + spent;
    recent_items_ = recent_items_ * decay + static_cast<double>(items);
}

Duration DelayPredictor::time_for(std::uint64_t items) const noexcept
{
    if (recent_items_ == 0) {
        return {};
    }
    double const time = recent_nanoseconds_ / recent_items_ * static_cast<double>(items);
    return nanoseconds(static_cast<std::int64_t>(
        std::min(time, static_cast<double>(max_predicted_time.nanoseconds()))));
}

// Refusals keep the queue short. The wait that they prevent therefore counts too.
Duration DelayPredictor::slow_time(Duration now) const noexcept
{
    Duration const prevented =
        has_refused_within(memory_after_refusal, now) ? last_refusal_->time_left : Duration();
    return std::max(recent_round_time_ + round_age(now), prevented);
}

Duration DelayPredictor::predict(std::uint64_t items, Duration now, Duration waited) const noexcept
{
    Duration const limit = std::max(slow_time(now), waited) * max_extrapolation;
    return std::max({std::min(time_for(items), limit), round_age(now), waited});
}

Duration DelayPredictor::predict_from_progress(std::uint64_t items, std::uint64_t gone,
                                               Duration now) const noexcept
{
    JANUS_ASSERT(gone > 0);
    double const time = static_cast<double>(round_age(now).nanoseconds()) *
                        static_cast<double>(items) / static_cast<double>(gone);
    return nanoseconds(static_cast<std::int64_t>(
        std::min(time, static_cast<double>(max_predicted_time.nanoseconds()))));
}

// Without a tenth to spare, a queue that grows slowly would lose asks to their deadlines, and so
// never become long enough to refuse one.
bool DelayPredictor::admit(Duration delay, Duration time_left, Duration now) noexcept
{
    Duration const refused_time =
        has_refused_within(memory, now) ? last_refusal_->time_left : Duration();
    bool const needs_margin = time_left <= refused_time * 2;
    if (delay < min_refused_delay || delay * (needs_margin ? 20 : 11) <= time_left * 10) {
        return true;
    }
    if (time_left * 2 >= refused_time) {
        last_refusal_ = Refusal{now, time_left};
    }
    return false;
}

// Another thread may have begun the round after the caller has read the clock.
Duration DelayPredictor::round_age(Duration now) const noexcept
{
    return round_began_ ? std::max(now - *round_began_, Duration()) : Duration();
}

bool DelayPredictor::has_refused_within(Duration time, Duration now) const noexcept
{
    return last_refusal_ && now - last_refusal_->at < time;
}

// -- the report of refusals

void OverloadReport::add(Queue queue, std::string_view subject,
                         std::function<std::string()> const& receiver,
                         std::function<std::string()> const& reason)
{
    // A load that hovers around the capacity counts as one period of overload.
    constexpr Duration time_between_periods = minutes(1);
    constexpr std::array<std::string_view, 3> labels{"mailbox", "store", "link"};
    runtime_.metrics.refused_asks.increment(labels[static_cast<std::size_t>(queue)]);
    Duration const now = milliseconds(runtime_.coarse_milliseconds());
    {
        LockGuard const guard(lock_);
        auto const [last, is_new] = last_refusals_.try_emplace({queue, std::string(subject)}, now);
        if (!is_new && now - std::exchange(last->second, now) < time_between_periods) {
            return;
        }
    }
    runtime_.log().write(LogLevel::warning,
                         fmt::format("overload: asks to {} fail with Overloaded, because {}. "
                                     "Further refusals are counted in janus_refused_asks_total",
                                     receiver(), reason()));
}

std::string OverloadReport::delay_text(std::string_view where, Duration delay, Duration time_left)
{
    return fmt::format("they would wait {} ms {}, and the caller has only {} ms left",
                       delay.millis(), where, time_left.millis());
}

// -- exposed requests

ExposedRequests* exposed_requests_of(Cell const& cell) noexcept
{
    return cell.current_owner() == Owner::grain ? cell.runtime->find<ExposedRequests>() : nullptr;
}

bool is_exposed_request(Cell const& receiver, Envelope const& message) noexcept
{
    ExposedRequests const* const requests =
        message.operations->is_for_runtime ? receiver.runtime->find<ExposedRequests>() : nullptr;
    return requests != nullptr && requests->includes(message);
}

// A request is counted for longer than it is in the mailbox, and the backlog is read last. The
// result may therefore be too low, but never so high that a message is lost.
Level limited_level(Cell const& cell, Level inbox) noexcept
{
    ExposedRequests* const requests = exposed_requests_of(cell);
    Level const exposed = requests != nullptr
                              ? requests->level_in(cell.generation.load(std::memory_order_relaxed))
                              : 0;
    Level const all = inbox + cell.backlog.load(std::memory_order_relaxed);
    return all - std::min(messages_of(all), messages_of(exposed)) * one_message -
           std::min(weight_of(all), weight_of(exposed));
}

// The cell in a grain's address may be one that the grain has left.
bool try_refuse_exposed_request(Address to, Envelope* message) noexcept
{
    if (to.cell == nullptr || !to.is_grain() || !is_exposed_request(*to.cell, *message) ||
        to.cell->runtime->get<ExposedRequests>().try_count(to, *message)) {
        return false;
    }
    drop_silently(message, AskError{AskError::MailboxFull{}});
    return true;
}

// -- asks that would miss their deadline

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
    ActorKind const& kind = to.cell->actor_kind();
    // A mailbox that drops its oldest messages prefers the new ask to those ahead of it.
    bool const evicts =
        kind.limits.policy == MailboxPolicy::drop_oldest && !is_exposed_request(*to.cell, ask);
    if (level < min_checked_level || evicts || was_quick_for(*to.cell, request.deadline)) {
        return std::nullopt;
    }
    Runtime& runtime = *to.cell->runtime;
    Duration const now = nanoseconds(runtime.elapsed_nanoseconds());
    std::optional<Duration> const delay =
        probe_or_predict_delay(to, request, messages_of(level), now);
    if (!delay) {
        return std::nullopt;
    }
    // Refuse only the callers that have filled the mailbox. An ask is admitted if it would be well
    // in time when the callers took turns.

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
        // The outage has been logged already.
        return AskError{AskError::StorageFailed{/*maybe_committed=*/false}};
    }
    auto const receiver = [&] { return name_for_log(to, kind.name); };
    runtime.overload.add(OverloadReport::Queue::mailbox, kind.name, receiver, [&] {
        return OverloadReport::delay_text("in its mailbox", *delay, time_left(request, now));
    });
    return AskError{AskError::Overloaded{}};
}

// Returns the predicted delay if the ask must be refused. If no probe is waiting, the ask becomes
// the probe and is admitted, so that an outdated measurement cannot refuse all the asks that would
// correct it.

std::optional<Duration> MailboxAdmission::probe_or_predict_delay(Address to, ReplySlot& request,
                                                                 std::uint32_t messages,
                                                                 Duration now)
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

// Such an ask takes no time. If it counted, a queue that is too long would seem quick enough.
void MailboxAdmission::discount_abandoned_ask(Cell const& cell) noexcept
{
    Shard& shard = shard_of(cell);
    LockGuard const guard(shard.lock);
    auto const found = shard.mailboxes.find(&cell);
    if (found != shard.mailboxes.end() && found->second.messages > 1) {
        --found->second.messages;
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

// -- marks

namespace {

constexpr ReplyOperations admitted_operations{[](ReplySlot&, AskError) {},
                                              [](ReplySlot* slot) noexcept { delete slot; },
                                              /*is_request=*/false};
constexpr ReplyOperations withdrawal_operations = admitted_operations; // differs by its address

ReplySlot& add_mark(Envelope& envelope, ReplyOperations const& operations)
{
    auto* const mark = new ReplySlot(operations);
    mark->trace = remove_trace_mark(envelope);
    mark->deadline = TimerWheel::never;
    mark->state.store(ReplySlot::answered, std::memory_order_relaxed);
    envelope.slot = reinterpret_cast<std::uintptr_t>(mark);
    return *mark;
}

} // namespace

void add_admitted_mark(Envelope& envelope)
{
    add_mark(envelope, admitted_operations);
}

ReplySlot& add_withdrawal_mark(Envelope& envelope)
{
    return add_mark(envelope, withdrawal_operations);
}

void remove_admitted_mark(Envelope& envelope) noexcept
{
    if (ReplySlot* const slot = request_slot(envelope.slot); slot && is_admitted_mark(*slot)) {
        envelope.slot = 0;
        drop_owner(*slot);
    }
}

bool is_admitted_mark(ReplySlot const& slot) noexcept
{
    return slot.operations == &admitted_operations;
}

} // namespace janus::detail
