// Handles the posts that are delivered to a grain, and prunes the marks that record them. A mark is
// the number of a sender's last handled post. The floor replaces the pruned marks: a delivery
// without a mark is stale unless its clock is above the floor.
#include "posts/post_receiver.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "activation/grain_activation.hpp"
#include "activation/grain_host.hpp"
#include "commit/grain_bugs.hpp"
#include "commit/grain_metrics.hpp"
#include "delivery/grain_ids.hpp"
#include "delivery/stored_message.hpp"
#include "delivery/stored_posts.hpp"
#include "message/runtime.hpp"
#include "quarantine/quarantine.hpp"
#include "seams/backoff.hpp"
#include "store/grain_thresholds.hpp"
#include "store/hashes.hpp"
#include "store/purging.hpp"
#include "task/until.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

// -- handling deliveries

namespace {

// After this time the rest of a delivery is left for the next one, so that the slow posts of one
// sender do not hold up other senders and callers.
constexpr Duration max_time_per_delivery = milliseconds(100);
// A live sender comes back after one commit, whereas no sender follows a late copy of a delivery.
constexpr Duration max_wait_for_stale_sender = minutes(1);

} // namespace

// A sender repeats a delivery that takes long, and the repetition keeps the place in the queue.
void PostReceiver::accept(PostDelivery delivery)
{
    if (stale_sender_ && stale_sender_->sender == delivery.sender) {
        stale_sender_.reset();
    }
    auto const earlier = parked_by_sender_.remove(delivery.sender);
    deliveries_.push_back({std::move(delivery)});
    if (earlier.is_some()) {
        deliveries_.back().attempt = std::move((*earlier)->attempt);
        deliveries_.back().repetition = std::move((*earlier)->repetition);
        parked_.erase(*earlier);
    }
}

// A busy grain does not look through all parked deliveries before each turn, because a recovery can
// park one for each of its senders.
void PostReceiver::prepare_turn()
{
    examine_deliveries();
    if (has_parked() && (!has_turn() || ++turns_since_unparking_ >= parked_.size())) {
        turns_since_unparking_ = 0;
        for (auto next = parked_.begin(); next != parked_.end();) {
            if (auto const delivery = next++;
                !delivery->attempt.is_waiting() && !continue_pause(grain_, delivery->repetition)) {
                parked_by_sender_.remove(delivery->sender);
                deliveries_.splice(deliveries_.end(), parked_, delivery);
            }
        }
        examine_deliveries();
    }
}

void PostReceiver::examine_deliveries()
{
    while (!has_turn() && !deliveries_.empty()) {
        if (std::optional<PostReceipt> receipt = examine(deliveries_.front())) {
            send_receipt(*std::move(receipt));
        } else if (!has_turn()) {
            park_first_delivery();
        }
    }
}

// A copy of the delivery may have arrived while its turn held the grain.
void PostReceiver::park_first_delivery()
{
    if (auto const earlier = parked_by_sender_.remove(deliveries_.front().sender)) {
        parked_.erase(*earlier);
    }
    parked_by_sender_.set(deliveries_.front().sender, deliveries_.begin());
    parked_.splice(parked_.end(), deliveries_, deliveries_.begin());
    forget_first_delivery();
}

// Returns the receipt, or nothing if a post has been chosen for the next turn or must wait for its
// Attempt.
std::optional<PostReceipt> PostReceiver::examine(PostDelivery const& delivery)
{
    Runtime& runtime = grain_.runtime();
    if (grain_.type().persist != Persist::turn) {
        return PostReceipt{.kind = PostReceipt::blocked,
                           .reason = String("that grain lacks `@persist(.turn)`")};
    }
    // The commit that has made these posts may be lost. If it is not, the sender delivers again.
    if (delivery.lossy_timeline != grain_.host().lossy_timeline() &&
        !runtime.should_inject(bugs::accepts_outdated_delivery)) {
        return PostReceipt{.kind = PostReceipt::blocked,
                           .reason = String("the store has failed over")};
    }
    Option<PostMark> mark = state_.stored().marks.get(delivery.sender);
    if (mark.is_none() && delivery.clock <= state_.stored().floor &&
        !runtime.should_inject(bugs::ignores_post_floor)) {
        if (!expects_stale_sender()) {
            stale_sender_ = std::make_unique<StaleSender>(
                StaleSender{delivery.sender, grain_.now() + max_wait_for_stale_sender});
        }
        return PostReceipt{.kind = PostReceipt::stale, .floor = state_.stored().floor};
    }
    // The mark may have been deleted with the row. The sender must raise its clock well
    // beyond the horizon, because the next activation has a later one.
    if (mark.is_none() && !runtime.should_inject(bugs::ignores_purge_horizon)) {
        PurgePeriod const& period = runtime.get<PurgePeriod>();
        horizon_ = horizon_.value_or(lowest_number_at(period.horizon()));
        if (delivery.clock <= *horizon_) {
            PostNumber const floor = std::max(*horizon_, lowest_number_at(wall_time(grain_)));
            return PostReceipt{.kind = PostReceipt::stale, .floor = floor};
        }
    }
    if (mark.is_none() || (!busy_since_ && runtime.should_inject(bugs::ignores_post_mark))) {
        mark = PostMark{};
    }
    auto const next =
        std::ranges::upper_bound(delivery.posts, mark->number, {}, &DeliveredPost::number);
    // The mark remembers only one returned post. The sequence therefore stops there until a
    // delivery begins after it, which proves that the sender has stored the outcome.
    if (!mark->outcome.is_handled() && next != delivery.posts.begin()) {
        PostReceipt receipt{PostReceipt::committed, mark->number, mark->outcome};
        if (busy_since_ && next == delivery.posts.end() && mark->outcome.reply() != nullptr) {
            receipt.report = request_report();
        }
        return receipt;
    }
    ReplySlot const* const request = delivery.reply.reply_slot();
    if (next == delivery.posts.end() || request == nullptr || request->is_abandoned() ||
        (busy_since_ && grain_.now() - *busy_since_ > max_time_per_delivery)) {
        PostReceipt receipt{PostReceipt::committed, mark->number};
        if (busy_since_ && next == delivery.posts.end()) {
            receipt.report = request_report();
        }
        return receipt;
    }
    return examine_new_post(*next, mark->number);
}

// A grain with one regular sender keeps that mark, which saves a report for each delivery.
Reply<PostNumber> PostReceiver::request_report() const
{
    Accepted const& delivery = deliveries_.front();
    auto const& marks = state_.stored().marks;
    if (!delivery.has_added_mark && marks.len() == 1) {
        return {};
    }
    return marks.at(delivery.sender).report.request();
}

bool PostReceiver::expects_stale_sender() const
{
    return stale_sender_ && grain_.now() < stale_sender_->expected_until;
}

std::optional<PostReceipt> PostReceiver::examine_new_post(DeliveredPost const& post,
                                                          PostNumber mark)
{
    chosen_ = &post;
    // The post's count of crashes may lack the latest one.
    if (Option<PostRun> const failed = std::as_const(crashed_).get(deliveries_.front().sender);
        !post.is_recalled && failed.is_some() && failed->number == post.number &&
        failed->crashes >= post.crashes) {
        return crash_receipt();
    }
    // The receiver decides to give up, because the sender cannot know whether a late copy of the
    // post will still be handled.
    if (post.is_recalled || post.crashes >= grain_.type().max_post_attempts) {
        return give_up();
    }
    // The oldest post of the whole cluster passes this check everywhere, so a cycle of full
    // outboxes cannot deadlock. It takes the rest of its delivery along, because two outboxes with
    // alternating numbers would otherwise advance by one post in each backoff.
    PostNumber const first = deliveries_.front().posts.begin()->number;
    if (state_.is_full(grain_.type()) &&
        (state_.stored().outbox.is_empty() ||
         first > std::get<0>(*state_.stored().outbox.begin()) ||
         grain_.runtime().should_inject(bugs::blocks_oldest_post))) {
        return PostReceipt{PostReceipt::full, mark, {}, String("its own outbox is full")};
    }
    if (post.kind == PostKind::notice) {
        return pass_notice_on(mark);
    }
    LoadedMessage loaded =
        load_message(grain_.runtime(), post.message, protocols_of(*grain_.type().kind));
    if (loaded.envelope == nullptr) {
        return PostReceipt{PostReceipt::blocked, mark, {}, String(loaded.reason)};
    }
    if (AttemptVerdict const verdict = request_attempt(); verdict != AttemptVerdict::run) {
        return verdict < AttemptVerdict::run ? std::nullopt : std::optional(give_up());
    }
    message_ = std::move(loaded.envelope);
    busy_since_ = busy_since_.value_or(grain_.now());
    return std::nullopt;
}

std::optional<PostReceipt> PostReceiver::pass_notice_on(PostNumber mark)
{
    auto* const caller = activation_of(grain_.cell()).parts.find<DurableCaller>();
    if (caller == nullptr || !caller->accept_notice(chosen_->message)) {
        return PostReceipt{PostReceipt::blocked, mark, {}, String("it does not accept that post")};
    }
    finish_turn({});
    busy_since_ = busy_since_.value_or(grain_.now());
    return examine(deliveries_.front());
}

AttemptVerdict PostReceiver::request_attempt()
{
    Accepted& delivery = deliveries_.front();
    if (delivery.attempt.covers(digits_of(chosen_->number))) {
        return delivery.attempt.verdict();
    }
    end_with_turn(grain_, delivery.attempt);
    Timestamp const due = chosen_->made_at;
    if (!is_recovered(grain_, due)) {
        return AttemptVerdict::run; // even if the ledger lists earlier posts of the sequence
    }
    auto const& posts = delivery.posts;
    auto const first = std::ranges::lower_bound(posts, chosen_->number, {}, &DeliveredPost::number);
    auto const end =
        std::ranges::next(first, GrainThresholds::max_posts_per_attempt.as_signed(), posts.end());
    GrainId const& sender = delivery.sender;
    std::string const name = fmt::format("{} {}", sender.type.view(), sender.key.view());
    TurnWork const work{TurnCause::post, name, due, digits_of(chosen_->number),
                        digits_of(std::prev(end)->number)};
    return ask_quarantine(grain_, delivery.attempt, work, [&] {
        return fmt::format("the post {} from {} to", text_of_message(chosen_->message),
                           text_of_id(grain_.host(), sender));
    });
}

PostReceipt PostReceiver::give_up()
{
    auto const outcome = TurnOutcome::refused(AskError{AskError::ActorCrashed{}});
    finish_turn(outcome);
    return PostReceipt{PostReceipt::committed, chosen_->number, outcome};
}

GrainTurn PostReceiver::take_turn()
{
    JANUS_ASSERT(has_turn() && !is_in_turn_);
    Accepted& delivery = deliveries_.front();
    is_in_turn_ = true;
    unencoded_ = BegunPost{delivery.sender, {chosen_->number, chosen_->crashes}};
    return {.cause = TurnCause::post,
            .code = TurnMessage{.envelope = std::move(message_),
                                .wants_reply = chosen_->kind == PostKind::call,
                                .is_sender_stalled = delivery.is_sender_stalled},
            .record = [this](TurnResult result) { record(std::move(result)); },
            .attempt = &delivery.attempt,
            .number = digits_of(chosen_->number),
            .stage = [this](TurnOutcome const* outcome) { stage(outcome); },
            .repetition = std::move(delivery.repetition)};
}

void PostReceiver::stage(TurnOutcome const* outcome)
{
    Accepted& delivery = deliveries_.front();
    if (outcome != nullptr) {
        delivery.former_mark = state_.stored().marks.get(delivery.sender);
        set_mark(*outcome);
    } else {
        state_.restore_mark(delivery.sender, std::move(delivery.former_mark));
    }
}

// The panic of another grain in the post's transaction counts as a crash of the post.
void PostReceiver::record(TurnResult result)
{
    using Ending = TurnResult::Ending;
    AskError const* const error = result.outcome.refusal();
    // The last attempt returns the post with the handler's own error.
    bool const is_retried = error != nullptr && error->name() == retry_later().name() &&
                            chosen_->crashes + 1 < grain_.type().max_post_attempts;
    if (result.ending == Ending::repeated) {
        deliveries_.front().repetition = std::move(result.repetition);
        park_first_delivery();
    } else if (is_retried ||
               (result.ending == Ending::failed && holds<AskError::ActorCrashed>(*error))) {
        report_crash(is_retried ? "delayed" : "crashed");
    } else {
        return finish_turn(std::move(result.outcome), result.ending == Ending::stored);
    }
    unencoded_.reset();
    is_in_turn_ = false;
}

void PostReceiver::send_receipt(PostReceipt receipt)
{
    {
        EarlyEffects const planted(grain_.runtime(), bugs::acknowledges_post_early);
        deliveries_.front().reply.send(std::move(receipt));
    }
    end_with_turn(grain_, deliveries_.front().attempt);
    deliveries_.pop_front();
    forget_first_delivery();
}

void PostReceiver::forget_first_delivery()
{
    busy_since_.reset();
    chosen_ = nullptr;
}

String PostReceiver::id_of_turn() const
{
    GrainId const& sender = deliveries_.front().sender;
    std::uint64_t const hash = checksum_of(sender.key.view(), checksum_of(sender.type.view()));
    auto const time = static_cast<std::uint64_t>(chosen_->made_at.millis());
    return String(fmt::format("{:x}-{}", hash ^ time, digits_of(chosen_->number)));
}

void PostReceiver::finish_turn(TurnOutcome outcome, bool is_marked)
{
    bool const is_refused = outcome.refusal() != nullptr;
    grain_.runtime().get<GrainMetrics>().posts.increment(is_refused ? "returned" : "handled");
    if (!is_marked) {
        set_mark(std::move(outcome));
    }
    crashed_.remove(deliveries_.front().sender);
    is_in_turn_ = false;
}

void PostReceiver::set_mark(TurnOutcome outcome)
{
    Accepted& delivery = deliveries_.front();
    // Each post takes effect once, and in the order of its sequence.
    JANUS_DEBUG_ASSERT(!state_.stored().marks.contains(delivery.sender) ||
                       state_.stored().marks.at(delivery.sender).number < chosen_->number ||
                       grain_.runtime().has_planted_bug());
    std::int64_t const marks_before = state_.stored().marks.len();
    state_.set_mark(delivery.sender, {chosen_->number, std::move(outcome)});
    delivery.has_added_mark |= state_.stored().marks.len() > marks_before;
}

PostReceipt PostReceiver::crash_receipt() const
{
    PostReceipt receipt{PostReceipt::crashed, chosen_->number};
    receipt.was_last_attempt = chosen_->crashes >= grain_.type().max_post_attempts - 1;
    return receipt;
}

// The sender learns of the crash from the receipt of its next delivery, at the latest.
void PostReceiver::count_crash(BegunPost const& post, std::string_view event)
{
    grain_.runtime().get<GrainMetrics>().posts.increment(event);
    crashed_.set(post.sender, post.run);
}

void PostReceiver::note_encoded(std::uint64_t write_id)
{
    if (is_in_turn_) {
        return;
    }
    if (std::optional<BegunPost> post = std::exchange(unencoded_, {}); post && write_id != 0) {
        post->write_id = write_id;
        written_ = std::move(post);
    }
}

void PostReceiver::blame_encoding()
{
    if (unencoded_) {
        count_crash(*unencoded_);
    }
}

void PostReceiver::blame_write(std::uint64_t write_id)
{
    if (written_ && written_->write_id == write_id) {
        count_crash(*written_);
    }
}

void PostReceiver::report_crash(std::string_view event)
{
    JANUS_ASSERT(unencoded_.has_value());
    count_crash(*unencoded_, event);
    deliveries_.front().attempt = {}; // no commit follows
    send_receipt(crash_receipt());
}

// -- pruning marks

namespace {

// Every commit encodes all marks, so they must not accumulate. The interval doubles after each
// round that removes nothing.
constexpr Duration min_pruning_interval = milliseconds(100);
constexpr Duration max_pruning_interval = minutes(1);
constexpr Duration outbox_query_timeout = seconds(5);

struct PendingQuery {
    PendingQuery(GrainContext const& grain, GrainId const& asked, PostNumber its_mark)
        : sender(asked), mark(its_mark),
          ask(grain, asked, OutboxQuery{id_of(grain)}, outbox_query_timeout)
    {}

    GrainId sender;
    PostNumber mark; // the value before the query
    RuntimeAsk<OutboxReport> ask;
};

// The row decides if the sender is inactive, or if its clock has started again after a deletion.
PolledTask<Option<OutboxReport>> await_report(GrainContext const& grain, PendingQuery const& query)
{
    Result<OutboxReport> const reply = query.ask.result();
    if (reply.is_ok() && reply->clock >= query.mark) {
        co_return OutboxReport{
            reply->oldest, floor_after_report(grain.runtime().get<PurgePeriod>(), reply->clock)};
    }
    if (!reply.is_ok() && which(reply.error()) != AskError::Case::ActorDead) {
        co_return none;
    }
    auto checking = check_sender_row(grain.host(), {query.sender, id_of(grain), query.mark},
                                     [&cell = grain.cell()] { wake(cell); });
    Option<PostNumber> const floor = co_await checking;
    if (floor.is_none()) {
        co_return none;
    }
    co_return OutboxReport{successor_of(query.mark), *floor};
}

// Returns whether the mark was removed. A post that was handled after the report was made has
// raised the mark to at least `oldest`, so a late report removes nothing that is still needed.
bool try_to_prune(GrainContext const& grain, PostState& state, GrainId const& sender,
                  OutboxReport const& report)
{
    Option<PostMark> const mark = state.stored().marks.get(sender);
    if (mark.is_none() || (mark->number >= report.oldest &&
                           !grain.runtime().should_inject(bugs::prunes_needed_mark))) {
        return false;
    }
    state.prune_mark(sender, report.clock);
    return true;
}

// Removes the marks up to `max_mark` whose senders have reported. Returns whether there were any. A
// report cannot be outdated, because raising a mark discards its AwaitedReport.
bool prune_reported(GrainContext const& grain, PostState& state, PostNumber max_mark)
{
    std::vector<GrainId> settled;
    PostNumber floor = {};
    for (auto const& [sender, mark] : state.stored().marks) {
        Option<PostNumber> clock = mark.report.clock();
        if (clock.is_none() && grain.runtime().should_inject(bugs::prunes_needed_mark)) {
            clock = mark.number;
        }
        if (clock.is_some() && mark.number <= max_mark) {
            settled.push_back(sender);
            floor = std::max(floor, *clock);
        }
    }
    for (GrainId const& sender : settled) {
        state.prune_mark(sender, floor_after_report(grain.runtime().get<PurgePeriod>(), floor));
    }
    return !settled.empty();
}

// Prunes the marks up to `idle_up_to`, and queries the senders from which no report will come.
// Returns whether a mark was removed.
PolledTask<bool> prune_once(GrainContext const& grain, PostState& state, PostNumber idle_up_to)
{
    bool has_pruned = prune_reported(grain, state, idle_up_to);
    std::list<PendingQuery> queries;
    for (auto const& [sender, mark] : state.stored().marks) {
        if (mark.number <= idle_up_to && !mark.report.is_pending() &&
            queries.size() < GrainThresholds::max_outbox_queries()) {
            queries.emplace_back(grain, sender, mark.number);
        }
    }
    Countdown const timeout(grain.cell(), outbox_query_timeout);
    for (; !queries.empty(); queries.pop_front()) {
        co_await until([&] { return queries.front().ask.has_reply(); }, timeout);
        PolledTask<Option<OutboxReport>> waiting = await_report(grain, queries.front());
        Option<OutboxReport> const report = co_await waiting;
        has_pruned |=
            report.is_some() && try_to_prune(grain, state, queries.front().sender, *report);
    }
    co_return has_pruned;
}

PolledTask<> prune_in_rounds(GrainContext const& grain, PostState& state, bool begins_at_once)
{
    if (begins_at_once) {
        PolledTask<bool> round = prune_once(grain, state, state.stored().clock);
        co_await round;
    }
    for (Duration interval = min_pruning_interval; needs_pruning(state);) {
        // A mark above this number has been raised during the pause, so its sender is still active.
        PostNumber const idle_up_to = state.stored().clock;
        Countdown const pause(grain.cell(), interval);
        co_await until_end_of(pause);
        if (!needs_pruning(state)) {
            break;
        }
        PolledTask<bool> round = prune_once(grain, state, idle_up_to);
        bool const has_pruned = co_await round;
        state.is_pruning_requested = false;
        interval = has_pruned ? min_pruning_interval
                              : exponential_delay(interval, max_pruning_interval, 1);
    }
}

} // namespace

// The marks that an activation finds are queried at once, because it may not last for long.
void MarkPruning::poll()
{
    if (!rounds_ && needs_pruning(state_)) {
        rounds_ = prune_in_rounds(grain_, state_, !was_polled_);
    }
    was_polled_ = true;
    if (rounds_ && rounds_->poll()) {
        rounds_.reset();
    }
}

void MarkPruning::prune_with_write()
{
    if (state_.is_changed() &&
        state_.stored().marks.len() <= GrainThresholds::max_marks_pruned_with_write.as_signed()) {
        prune_reported(grain_, state_, PostNumber::max);
    }
}

bool needs_pruning(PostState const& state)
{
    return state.is_pruning_requested ||
           state.stored().marks.len() > GrainThresholds::max_unpruned_marks.as_signed();
}

} // namespace janus::detail
