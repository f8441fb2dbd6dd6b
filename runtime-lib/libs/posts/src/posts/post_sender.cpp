#include "posts/post_sender.hpp"

#include "activation/grain_host.hpp"
#include "commit/grain_bugs.hpp"
#include "posts/early_effects.hpp"
#include "posts/post_timing.hpp"
#include "store/grain_thresholds.hpp"

namespace janus::detail {

namespace {

// A handled post may stay in the outbox, because delivering it again is harmless. It is removed by
// the next write, or else by a write of its own. A grain that posts often waits for this time.
constexpr Duration outbox_cleaning_interval = seconds(1);
// The grains of a node make those writes at multiples of this time, so that they share a
// transaction. The scan for due rows leaves a row alone for as long.
constexpr Duration outbox_cleaning_tick = milliseconds(200);
constexpr Duration sequence_pacing_interval = milliseconds(100);
// So many sequences start in each interval even if the store is overloaded.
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
    }
    clean_up_if_due();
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
        auto const [sequence, is_new] = sequences_.try_emplace(
            receiver, PostSequence::Sender{grain_, state_, progress_, waker_}, receiver);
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
    // The present clock would make the deliveries of other senders stale that are under way.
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

// A grain that seldom posts waits only for the next tick, because it meanwhile stays in memory and
// keeps its marks in the rows of its receivers. It does not wait at all on a busy node, whose
// writes share their transactions anyway, or if the scan for due rows may be waiting for its row.
void PostSender::clean_up_if_due()
{
    StoredPosts const& stored = state_.stored();
    if (progress_.handled.empty() && (!stored.outbox.is_empty() || stored.recover_at == 0)) {
        return;
    }
    Duration const now = grain_.now();
    bool const is_done = only_awaits_cleaning();
    bool const has_waited = cleaning_ && cleaning_->has_ended();
    if (is_done ? has_waited || grain_.runtime().awaits_many() ||
                      stored.recover_at <= wall_time(grain_).millis()
                : has_waited && now >= last_post_at_ + outbox_cleaning_interval) {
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

} // namespace janus::detail
