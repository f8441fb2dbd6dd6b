#include "posts/post_sequence.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "activation/grain_activation.hpp"
#include "activation/grain_host.hpp"
#include "commit/grain_bugs.hpp"
#include "commit/grain_metrics.hpp"
#include "delivery/grain_ids.hpp"
#include "delivery/stored_message.hpp"
#include "delivery/stored_posts.hpp"
#include "posts/durable_caller.hpp"
#include "posts/runtime_ask.hpp"
#include "store/grain_thresholds.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

// The timeout doubles whenever it expires, so that the receipt of a slow handler is seen in the
// end.
constexpr Duration min_delivery_timeout = seconds(5);
constexpr Duration max_delivery_timeout = minutes(60);
// A migration delays a post only briefly, and a receiver that is away costs one attempt a minute.
constexpr Duration min_delivery_backoff = milliseconds(50);
constexpr Duration max_delivery_backoff = minutes(1);
// In a cycle of full outboxes, only the oldest delivery can advance, and each takes one backoff.
constexpr Duration max_backoff_while_full = seconds(1);
constexpr Duration min_logged_delay = minutes(1);

} // namespace

PostSequence::PostSequence(Sender sender, GrainId const& receiver)
    : grain_(sender.grain), state_(sender.state), progress_(sender.progress), waker_(sender.waker),
      receiver_(receiver), timeout_(min_delivery_timeout),
      backoff_(min_delivery_backoff, max_delivery_backoff), task_(deliver_all())
{}

PolledTask<> PostSequence::deliver_all()
{
    bool is_receiver_full = false;
    while (!pending().empty()) {
        report_delay();
        if (Duration const left = time_until(grain_, oldest().retry_at); left > Duration()) {
            SequenceWaker::Alarm const after_crash(waker_, receiver_, left);
            co_await until([&] { return after_crash.has_ended(); });
        }
        Option<String> failure;
        bool is_undeliverable = false;
        {
            PostDelivery delivery = next_delivery(backoff_.has_begun() && !is_receiver_full);
            PostNumber const last = std::prev(delivery.posts.end())->number;
            RuntimeAsk<PostReceipt> const ask(grain_, oldest().receiver, std::move(delivery),
                                              timeout_, waker_.make_listener(receiver_));
            SequenceWaker::Alarm const timeout(waker_, receiver_, timeout_);
            co_await until([&] { return ask.has_reply() || timeout.has_ended(); });
            Result<PostReceipt> const receipt = ask.result();
            is_receiver_full = receipt.is_ok() && receipt->kind == PostReceipt::full;
            if (receipt.is_ok()) {
                failure = on_receipt(*receipt, last);
                is_undeliverable = receipt->kind == PostReceipt::blocked;
            } else {
                failure = on_failure(receipt.error());
                is_undeliverable = which(receipt.error()) == AskError::Case::ActorDead ||
                                   which(receipt.error()) == AskError::Case::NoCapableNode;
            }
        }
        if (is_undeliverable) {
            PolledTask<> returning = return_recalled_posts();
            co_await returning;
        }
        if (failure.is_some() && !pending().empty()) {
            Duration const max_backoff =
                is_receiver_full ? max_backoff_while_full : max_delivery_backoff;
            SequenceWaker::Alarm const pause(waker_, receiver_,
                                             next_backoff(*failure, max_backoff));
            report_delay();
            co_await until([&] { return pause.has_ended(); });
        }
    }
}

// No receiver can answer for these posts, so its row tells whether it has handled them earlier.
PolledTask<> PostSequence::return_recalled_posts()
{
    std::vector<PostNumber> const numbers(pending().begin(), pending().end());
    for (PostNumber const number : numbers) {
        if (!state_.stored().outbox.at(number).is_recalled) {
            continue;
        }
        StoredPost const post = state_.stored().outbox.at(number);
        auto reading = read_posts_of(grain_.host(), post.receiver, waker_.make_notifier(receiver_));
        Option<StoredPosts> const receiver = co_await reading;
        if (receiver.is_none()) {
            co_return;
        }
        PostMark const mark = receiver->marks.get(id_of(grain_)).unwrap_or(PostMark());
        TurnOutcome outcome = number == mark.number ? mark.outcome : TurnOutcome();
        if (number > mark.number) {
            outcome = TurnOutcome::refused(AskError{AskError::ActorCrashed{}});
        }
        acknowledge(number, outcome);
        std::erase(numbers_, number);
    }
}

void PostSequence::acknowledge(PostNumber number, TurnOutcome const& outcome)
{
    if (auto* const caller = activation_of(grain_.cell()).parts.find<DurableCaller>()) {
        caller->on_receipt(number, outcome);
    }
    if (!outcome.is_handled()) {
        StoredPost post = state_.stored().outbox.at(number);
        post.crashes = 0;
        post.retry_at = {};
        post.is_recalled = false;
        post.outcome = outcome;
        state_.update(number, std::move(post));
        progress_.returned.push_back(number);
    } else {
        progress_.handled.push_back(number);
    }
    ++progress_.acknowledged;
}

// A post that has crashed its handler travels alone, and so does the first one after a failure.
PostDelivery PostSequence::next_delivery(bool follows_failure) const
{
    StoredPosts const& stored = state_.stored();
    PostDelivery delivery{id_of(grain_), stored.clock};
    delivery.is_sender_stalled = progress_.is_stalled;
    delivery.lossy_timeline = grain_.host().lossy_timeline();
    if (grain_.runtime().should_inject(bugs::delivers_unstored_clock)) {
        delivery.clock = std::max(delivery.clock, lowest_number_at(wall_time(grain_)));
    }
    bool const is_alone = follows_failure || oldest().crashes != 0;
    std::size_t bytes = 0;
    for (PostNumber const number : pending()) {
        StoredPost const& post = stored.outbox.at(number);
        bytes += post.message.bytes.view().size();
        bool const fits = !is_alone &&
                          delivery.posts.len() < GrainThresholds::max_delivery_posts.as_signed() &&
                          bytes <= GrainThresholds::max_delivery_bytes() && post.crashes == 0;
        if (!fits && !delivery.posts.is_empty()) {
            break;
        }
        // The receiver's mark covers all lower numbers, and a returned post is not delivered again.
        JANUS_ASSERT(delivery.posts.is_empty() || std::prev(delivery.posts.end())->number < number);
        JANUS_DEBUG_ASSERT(post.outcome.is_none());
        delivery.posts.push(DeliveredPost::of(number, post));
    }
    if (delivery.posts.len() > 1 && grain_.runtime().should_inject(bugs::skips_post)) {
        delivery.posts.remove(0);
    }
    return delivery;
}

// Returns why the sequence must back off, or nothing if it can continue at once.
Option<String> PostSequence::on_receipt(PostReceipt const& receipt, PostNumber last_delivered)
{
    if (receipt.kind == PostReceipt::stale) {
        state_.raise_clock(successor_of(receipt.floor));
        return none;
    }
    if (receipt.kind == PostReceipt::crashed) {
        count_crash(receipt.number, receipt.was_last_attempt);
        return none;
    }
    PostNumber const first = pending().front();
    while (!pending().empty() && pending().front() <= std::min(receipt.number, last_delivered)) {
        acknowledge(pending().front(),
                    pending().front() == receipt.number ? receipt.outcome : TurnOutcome());
        ++acknowledged_;
    }
    if (acknowledged_ >= pending().size()) {
        numbers_.erase(numbers_.begin(), numbers_.end() - std::ssize(pending()));
        acknowledged_ = 0;
    }
    if (receipt.number < first) {
        return receipt.reason;
    }
    // With another mode, a reply does not wait for the commit.
    if (receipt.report && receipt.number <= last_delivered &&
        grain_.type().persist == Persist::turn) {
        progress_.reports.push_back(receipt.report);
    }
    timeout_ = min_delivery_timeout;
    backoff_.reset();
    return none;
}

String PostSequence::on_failure(AskError const& error)
{
    switch (which(error)) {
    case AskError::Case::Timeout:
        timeout_ = exponential_delay(timeout_, max_delivery_timeout, 1);
        break;
    case AskError::Case::ActorDead:
        return String("this program has no such grain type");
    default:
        break;
    }
    return String(fmt::format("the delivery fails with {}", error.name().view()));
}

void PostSequence::report_delay()
{
    delayed_post_.reset();
    if (backoff_.has_begun() || oldest().crashes != 0) {
        delayed_post_.emplace(grain_.runtime().get<GrainMetrics>().oldest_post, oldest().made_at);
    }
}

void PostSequence::count_crash(PostNumber number, bool was_last_attempt)
{
    if (!std::ranges::binary_search(pending(), number)) {
        return;
    }
    StoredPost post = state_.stored().outbox.at(number);
    ++post.crashes;
    post.retry_at = was_last_attempt ? Timestamp() : retry_time_after(grain_, post.crashes);
    state_.update(number, std::move(post));
}

Duration PostSequence::next_backoff(String const& reason, Duration max_backoff)
{
    Runtime& runtime = grain_.runtime();
    runtime.get<GrainMetrics>().posts.increment("delayed");
    if (!backoff_.has_begun()) {
        log_at_ = grain_.now() + min_logged_delay;
    }
    if (log_at_ && grain_.now() >= *log_at_) {
        log_at_.reset();
        runtime.warn(fmt::format("the post {} from {} cannot be delivered to {}, because {}. It is "
                                 "kept and retried; `janusc state outbox ls` lists such posts",
                                 text_of_message(oldest().message), grain_.text(),
                                 text_of_id(grain_.host(), oldest().receiver), reason.view()));
    }
    backoff_.set_max(max_backoff);
    return backoff_.next(runtime.random());
}

} // namespace janus::detail
