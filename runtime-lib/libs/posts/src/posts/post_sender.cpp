// Empties a grain's outbox. PostSender runs one PostSequence for each receiver, and SequenceWaker
// tells it which of them can continue. ReturnedPosts passes the posts that a receiver has refused
// to `on_returned`, or makes them dead letters.
#include "posts/post_sender.hpp"

#include <algorithm>
#include <atomic>
#include <utility>

#include <fmt/format.h>

#include "activation/grain_activation.hpp"
#include "activation/grain_host.hpp"
#include "commit/grain_bugs.hpp"
#include "commit/grain_metrics.hpp"
#include "delivery/grain_ids.hpp"
#include "delivery/stored_message.hpp"
#include "delivery/stored_posts.hpp"
#include "message/observation/request_trace.hpp"
#include "message/observation/simulation_observer.hpp"
#include "message/runtime.hpp"
#include "observe/recent_events.hpp"
#include "posts/durable_caller.hpp"
#include "store/grain_thresholds.hpp"
#include "values/assertion.hpp"
#include "wire/required_fields.hpp"

namespace janus::detail {

// -- waking sequences

struct SequenceWaker::Event final : ReplyListener, Pooled {
    Event(std::shared_ptr<EventStack> to, GrainId const& about)
        : stack(std::move(to)), receiver(about)
    {}
    void answered() noexcept override;

    std::shared_ptr<EventStack> stack; // null once the stack owns the event
    GrainId receiver;
    Event* next = nullptr;
};

struct SequenceWaker::EventStack {
    explicit EventStack(Cell& woken) : cell(woken) {}
    ~EventStack()
    {
        for (Event* event = top.load(std::memory_order_acquire); event != nullptr;) {
            delete std::exchange(event, event->next);
        }
    }

    Cell& cell;
    std::atomic<Event*> top{nullptr};
};

void SequenceWaker::Event::answered() noexcept
{
    std::shared_ptr<EventStack> const to = std::move(stack);
    while (!to->top.compare_exchange_weak(next, this, std::memory_order_release,
                                          std::memory_order_relaxed)) {
    }
    wake(to->cell);
}

// The time is rounded up, because part of the current millisecond has passed.
SequenceWaker::Alarm::Alarm(SequenceWaker& waker, GrainId const& receiver, Duration time)
    : waker_(waker), receiver_(receiver),
      entry_(waker.alarms_.emplace_hint(
          waker.alarms_.end(), milliseconds(waker.grain_.now().millis() + time.millis() + 1), this))
{
    if (!waker.timer_ || entry_->first.millis() < waker.timer_->due) {
        arm(waker.timer_.emplace(), waker.grain_.cell(), entry_->first.millis());
    }
}

SequenceWaker::Alarm::~Alarm()
{
    if (!has_ended()) {
        waker_.alarms_.erase(entry_);
    }
}

std::shared_ptr<SequenceWaker::EventStack> const& SequenceWaker::events()
{
    if (!events_) {
        events_ = std::make_shared<EventStack>(grain_.cell());
    }
    return events_;
}

ReplyListener* SequenceWaker::make_listener(GrainId const& receiver)
{
    return new Event(events(), receiver);
}

std::function<void()> SequenceWaker::make_notifier(GrainId const& receiver)
{
    return [stack = events(), receiver] { (new Event(stack, receiver))->answered(); };
}

void SequenceWaker::take_ready(std::vector<GrainId>& receivers)
{
    if (events_ && events_->top.load(std::memory_order_relaxed) != nullptr) {
        for (Event* event = events_->top.exchange(nullptr, std::memory_order_acquire);
             event != nullptr;) {
            receivers.push_back(std::move(event->receiver));
            delete std::exchange(event, event->next);
        }
    }
    if (!timer_ || !timer_->fired.load(std::memory_order_acquire)) {
        return;
    }
    Duration const now = std::max(grain_.now(), milliseconds(timer_->due));
    timer_.reset();
    for (; !alarms_.empty() && alarms_.begin()->first <= now; alarms_.erase(alarms_.begin())) {
        Alarm& alarm = *alarms_.begin()->second;
        alarm.entry_ = alarms_.end();
        receivers.push_back(alarm.receiver_);
    }
    if (!alarms_.empty()) {
        arm(timer_.emplace(), grain_.cell(), alarms_.begin()->first.millis());
    }
}

void SequenceWaker::stop_timer()
{
    JANUS_ASSERT(alarms_.empty());
    timer_.reset();
}

// -- the posts for one receiver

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
// A receiver that works off a burst within this time loses nothing.
constexpr Duration min_droppable_delay = seconds(5);

} // namespace

PostSequence::PostSequence(PostSender& sender, GrainId const& receiver)
    : grain_(sender.grain_), state_(sender.state_), progress_(sender.progress_),
      waker_(sender.waker_), receiver_(receiver), timeout_(min_delivery_timeout),
      backoff_(min_delivery_backoff, max_delivery_backoff), task_(deliver_all())
{}

// Each iteration sends one delivery, handles its receipt, and backs off if the delivery has failed.
// Before that, it waits for the retry time of a post that has crashed its handler.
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
                AskError const& error = receipt.error();
                if (holds<AskError::Timeout>(error)) {
                    timeout_ = exponential_delay(timeout_, max_delivery_timeout, 1);
                }
                bool const is_unknown_type = holds<AskError::ActorDead>(error);
                failure =
                    is_unknown_type
                        ? String("this program has no such grain type")
                        : String(fmt::format("the delivery fails with {}", error.name().view()));
                is_undeliverable = is_unknown_type || holds<AskError::NoCapableNode>(error);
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

// The receiver cannot take these posts, so its row shows whether it has handled them earlier.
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

bool PostSequence::is_droppable() const
{
    if (pending().size() < 2 ||
        (!is_retrying() && wall_time(grain_) - oldest().made_at < min_droppable_delay)) {
        return false;
    }
    GrainType const* const type = find_grain_type(grain_.host(), receiver_.type.view());
    return type != nullptr && type->is_droppable;
}

// The protocol is working on the first post. A delivery in flight may have some of the others, but
// its receipt acknowledges only the posts that are still pending. A workflow waits for its call.
std::size_t PostSequence::drop_older_posts()
{
    auto const first = numbers_.end() - std::ssize(pending()) + 1;
    auto const last = first + std::ssize(pending()) / 2;
    auto const dropped = std::ranges::remove_if(first, last, [this](PostNumber number) {
        bool const is_message = state_.stored().outbox.at(number).kind == PostKind::message;
        if (is_message) {
            state_.remove(number);
        }
        return is_message;
    });
    std::size_t const count = dropped.size();
    numbers_.erase(dropped.begin(), last);
    return count;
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

// -- the outbox

namespace {

// A handled post may stay in the outbox, because delivering it again is harmless. It is removed by
// the next write, or else by a write of its own. A grain that posts often waits for this time.
constexpr Duration outbox_cleaning_interval = seconds(1);
// The grains of a node make those writes at multiples of this time, so that they share a
// transaction. The scan for due rows leaves a row alone for as long.
constexpr Duration outbox_cleaning_tick = milliseconds(200);
// New sequences start in batches at this interval, so that a large fan-out cannot flood the store.
constexpr Duration sequence_pacing_interval = milliseconds(100);
// This many sequences start in each interval even if the store is overloaded.
constexpr std::size_t min_sequences_per_interval = 8;

Duration cleaning_tick_after(Duration time)
{
    std::int64_t const tick_ms = outbox_cleaning_tick.millis();
    return milliseconds((time.millis() / tick_ms + 1) * tick_ms);
}

} // namespace

void PostSender::on_post()
{
    // This estimate serves only to save a write.
    Duration const gap =
        time_that_passes(state_.stored().clock) - time_that_passes(state_.written_clock());
    expects_post_ = gap < outbox_cleaning_interval;
    last_post_at_ = grain_.now();
}

void PostSender::poll()
{
    if (state_.stored().recover_at == 0 && state_.stored().outbox.is_empty()) {
        return;
    }
    distribute_new_posts();
    waker_.take_ready(ready_);
    for (GrainId const& receiver : ready_) {
        continue_sequence(receiver);
    }
    ready_.clear();
    start_sequences();
    if (state_.is_changed() || state_.is_full(grain_.type())) {
        remove_handled();
        drop_posts();
    }
    clean_up_if_due();
}

// Each step halves the longest backlog, so the search is rare beside the posts that it drops.
void PostSender::drop_posts()
{
    while (state_.is_full(grain_.type()) && !state_.has_too_many_dead_letters()) {
        auto const longest = std::ranges::max_element(sequences_, {}, [](auto const& one) {
            return one.second.is_droppable() ? one.second.pending().size() : 0;
        });
        std::size_t const count = longest != sequences_.end() && longest->second.is_droppable()
                                      ? longest->second.drop_older_posts()
                                      : 0;
        if (count == 0) {
            return;
        }
        grain_.runtime().get<GrainMetrics>().posts.add(static_cast<double>(count), "dropped");
        grain_.runtime().warn(fmt::format("the outbox of {} is full, so it drops {} posts to {}",
                                          grain_.text(), count,
                                          text_of_id(grain_.host(), longest->first)));
    }
}

void PostSender::continue_sequence(GrainId const& receiver)
{
    auto const sequence = sequences_.find(receiver);
    if (sequence != sequences_.end() && sequence->second.poll()) {
        sequences_.erase(sequence);
        recently_started_ -= std::min<std::size_t>(recently_started_, 1);
    }
}

void PostSender::start_sequences()
{
    if (pacing_ && pacing_->has_ended()) {
        pacing_.reset();
        bool const is_store_busy = grain_.store_gate().waiting_count() != 0;
        recently_started_ -=
            std::min(recently_started_, is_store_busy ? min_sequences_per_interval
                                                      : GrainThresholds::max_recent_sequences());
    }
    for (; !unstarted_.empty() && recently_started_ < GrainThresholds::max_recent_sequences();
         unstarted_.pop_front()) {
        ++recently_started_;
        continue_sequence(unstarted_.front());
    }
    if (unstarted_.empty()) {
        pacing_.reset();
    } else if (!pacing_) {
        pacing_.emplace(grain_.cell(), sequence_pacing_interval);
    }
}

void PostSender::distribute_new_posts()
{
    StoredPosts const& stored = state_.stored();
    PostNumber const distributed = std::exchange(distributed_up_to_, stored.clock);
    if (distributed >= stored.clock) {
        return;
    }
    auto entry = stored.outbox.end();
    while (entry != stored.outbox.begin() && std::get<0>(*entry.previous()) > distributed) {
        entry = entry.previous();
    }
    for (; entry != stored.outbox.end(); ++entry) {
        auto const& [number, post] = *entry;
        if (post.outcome.is_some()) {
            progress_.returned.push_back(number);
            continue;
        }
        GrainId const& receiver = post.receiver;
        auto const [sequence, is_new] = sequences_.try_emplace(receiver, *this, receiver);
        sequence->second.append(number);
        if (is_new) {
            unstarted_.push_back(receiver);
        }
    }
}

void PostSender::remove_handled()
{
    for (PostNumber const number : progress_.handled) {
        state_.remove(number);
    }
    progress_.handled.clear();
    // A report has the clock of the last write. With the present clock, the receiver would raise
    // its floor so far that it refuses the deliveries which other senders have under way.
    for (Reply<PostNumber>& report : progress_.reports) {
        EarlyEffects const planted(grain_.runtime(), bugs::reports_outbox_early);
        report.send(state_.written_clock());
    }
    progress_.reports.clear();
}

void PostSender::clean_up()
{
    cleaning_.reset();
    remove_handled();
    if (state_.stored().outbox.is_empty()) {
        state_.cancel_recovery();
        waker_.stop_timer();
    }
}

bool PostSender::only_awaits_cleaning() const
{
    StoredPosts const& stored = state_.stored();
    return !expects_post_ && stored.recover_at != 0 &&
           stored.outbox.len() == std::ssize(progress_.handled);
}

bool PostSender::only_retries() const
{
    return !sequences_.empty() && std::ranges::all_of(sequences_, [](auto const& one) {
        return one.second.is_retrying();
    });
}

// Removes the handled posts from the outbox, or sets the timer for that. A grain that seldom posts
// waits only for the next tick, because it meanwhile stays in memory and keeps its marks in the
// rows of its receivers. It does not wait at all on a busy node, whose writes share their
// transactions anyway, or if the scan for due rows may be waiting for its row.
void PostSender::clean_up_if_due()
{
    StoredPosts const& stored = state_.stored();
    if (progress_.handled.empty() && (!stored.outbox.is_empty() || stored.recover_at == 0)) {
        return;
    }
    Duration const now = grain_.now();
    bool const is_done = only_awaits_cleaning();
    bool const has_waited = cleaning_ && cleaning_->has_ended();
    if (is_done && (has_waited || grain_.runtime().awaits_many() ||
                    stored.recover_at <= wall_time(grain_).millis())) {
        return clean_up();
    }
    // A grain with further work waits until it has not posted for a whole interval.
    if (has_waited && now >= last_post_at_ + outbox_cleaning_interval) {
        return clean_up();
    }
    Duration const wait_from = has_waited ? last_post_at_ : now;
    Duration const tick = cleaning_tick_after(is_done ? now : wait_from + outbox_cleaning_interval);
    if (!cleaning_ || has_waited || tick < cleaning_at_) {
        cleaning_at_ = tick;
        cleaning_.emplace(grain_.cell(), tick - now);
    }
}

// The handled posts must leave the stored outbox first. Otherwise they would be delivered again
// after a crash, to a receiver that no longer recognises them.
OutboxReport PostSender::report_for(OutboxQuery const& query)
{
    remove_handled();
    distribute_new_posts();
    StoredPosts const& stored = state_.stored();
    OutboxReport report{successor_of(stored.clock), stored.clock};
    if (auto const sequence = sequences_.find(query.receiver); sequence != sequences_.end()) {
        JANUS_ASSERT(!sequence->second.pending().empty());
        report.oldest = std::min(report.oldest, sequence->second.pending().front());
    }
    return report;
}

// -- returned posts

DeadPostEvent describe_dead_post(GrainHost const& host, StoreKey const& sender, PostNumber number,
                                 StoredPost const& post)
{
    return {sender.type,
            sender.key,
            digits_of(number),
            post.made_at.millis(),
            text_of_id(host, post.receiver),
            text_of_message(post.message),
            shown_error_of(post)};
}

void ReturnedPosts::prepare_turn()
{
    std::optional<Duration> shortest_wait;
    for (auto next = waiting_.begin(); next != waiting_.end() && !has_turn();) {
        PostNumber const number = *next;
        Duration const wait = time_until(grain_, state_.stored().outbox.at(number).retry_at);
        if (wait > Duration()) {
            shortest_wait = std::min(wait, shortest_wait.value_or(wait));
            ++next;
        } else {
            request_attempt(number);
            if (attempt_.is_waiting()) {
                break;
            }
            next = waiting_.erase(next);
            try_to_choose(number);
        }
    }
    if (shortest_wait) {
        retry_.emplace(grain_.cell(), *shortest_wait);
    }
}

void ReturnedPosts::request_attempt(PostNumber number)
{
    if (attempt_.covers(digits_of(number))) {
        return;
    }
    attempt_ = {};
    if (needs_hook()) {
        std::string const name = std::to_string(digits_of(number));
        StoredPost const& post = state_.stored().outbox.at(number);
        TurnWork const work{TurnCause::returned, name, post.made_at, digits_of(number),
                            digits_of(number)};
        ask_quarantine(grain_, attempt_, work, [&] {
            return fmt::format("`on_returned` for the post {} of", text_of_message(post.message));
        });
    }
}

void ReturnedPosts::try_to_choose(PostNumber number)
{
    GrainType const& type = grain_.type();
    StoredPost post = state_.stored().outbox.at(number);
    LoadedMessage loaded;
    if (type.returned_protocols == nullptr) {
        loaded.reason = "the grain has no such hook";
    } else if (post.kind == PostKind::call || post.outcome->refusal() == nullptr) {
        loaded.reason = "it is the call of a workflow, which this version lacks";
    } else if (attempt_.verdict() != AttemptVerdict::run) {
        loaded.reason = "it is quarantined";
    } else if (post.crashes >= type.max_post_attempts) {
        loaded.reason = "it keeps crashing";
    } else {
        loaded = load_message(grain_.runtime(), post.message, type.returned_protocols());
    }
    // The post stays in the outbox, and the grain's next activation chooses it again.
    if (loaded.reason.ends_with(lacks_required_field)) {
        attempt_ = {};
        return grain_.runtime().warn(
            fmt::format("a returned post waits in {}, because {}", grain_.text(), loaded.reason));
    }
    if (loaded.envelope == nullptr) {
        grain_.runtime().get<GrainMetrics>().posts.increment("dead");
        grain_.runtime().warn(fmt::format(
            "dead letter: {} has returned the post {} to {} with {}, and `on_returned` cannot take "
            "it, because {}. The post stays stored; see `janusc state dead ls`",
            text_of_id(grain_.host(), post.receiver), text_of_message(post.message), grain_.text(),
            shown_error_of(post), loaded.reason));
        if (RecentEvents* const events = grain_.runtime().recent_events.load()) {
            StoreKey const sender{std::string(type.name), grain_.key()};
            events->dead_posts.add(describe_dead_post(grain_.host(), sender, number, post));
        }
        attempt_ = {};
        bool const had_room = !state_.has_too_many_dead_letters();
        state_.move_to_dead_letters(number);
        if (had_room && state_.has_too_many_dead_letters()) {
            grain_.runtime().log().write(
                LogLevel::error,
                fmt::format("{} has too many dead letters, so it takes no message that may post "
                            "until you retry or drop some",
                            grain_.text()));
        }
        return;
    }
    bool const is_last_attempt = ++post.crashes == type.max_post_attempts;
    post.retry_at = is_last_attempt ? Timestamp() : retry_time_after(grain_, post.crashes);
    state_.update(number, std::move(post));
    chosen_ = number;
    message_ = std::move(loaded.envelope);
    remove_trace_mark(*message_); // a hook has no request that could hold the trace
}

GrainTurn ReturnedPosts::take_turn(Grain& object)
{
    StoredPost const& post = state_.stored().outbox.at(chosen_);
    auto const describe = [&] {
        return fmt::format("gets a returned post from {} with {}",
                           text_of_id(grain_.host(), post.receiver), shown_error_of(post));
    };
    add_to_history(grain_.cell(), describe, message_.get());
    return {.cause = TurnCause::returned,
            .code = object.on_returned(post.receiver, message_.release(), *post.outcome->refusal()),
            .record = [this](TurnResult) { state_.remove(chosen_); },
            .attempt = &attempt_,
            .number = digits_of(chosen_)};
}

} // namespace janus::detail
