#include "parts/posts/post_sender.hpp"

#include "activation/grain_host.hpp"
#include "commit/grain_bugs.hpp"
#include "parts/posts/early_effects.hpp"
#include "parts/posts/post_timing.hpp"
#include "store/grain_thresholds.hpp"

namespace janus::detail {

namespace {

// A handled post may stay in the outbox, because delivering it again is harmless. It is removed by
// the next write, or after this time by a write of its own.
constexpr Duration outbox_cleaning_interval = seconds(1);
constexpr Duration sequence_pacing_interval = milliseconds(100);
// So many sequences start in each interval even if the store is overloaded.
constexpr std::size_t min_sequences_per_interval = 8;

} // namespace

void PostSender::on_post()
{
    // The logical clock follows the wall clock in microseconds.
    Duration const gap = milliseconds((state_.stored().clock - state_.written_clock()) / 1'000);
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

// A grain that seldom posts gains nothing by waiting. It would only stay in memory, be found by the
// scan for due rows, and keep its marks in the rows of its receivers.
void PostSender::clean_up_if_due()
{
    StoredPosts const& stored = state_.stored();
    if (progress_.handled.empty() && (!stored.outbox.is_empty() || stored.recover_at == 0)) {
        return;
    }
    if (!expects_post_ && stored.outbox.len() == std::ssize(progress_.handled)) {
        clean_up();
    } else if (!cleaning_) {
        cleaning_.emplace(grain_.cell(), outbox_cleaning_interval);
    } else if (cleaning_->has_ended()) {
        Duration const left = last_post_at_ + outbox_cleaning_interval - grain_.now();
        if (left > Duration()) {
            cleaning_.emplace(grain_.cell(), left);
        } else {
            clean_up();
        }
    }
}

// The handled posts must leave the stored outbox first. Otherwise they would be delivered again
// after a crash, to a receiver that no longer recognises them.
OutboxReport PostSender::report_for(OutboxQuery const& query)
{
    remove_handled();
    distribute_new_posts();
    StoredPosts const& stored = state_.stored();
    OutboxReport report{stored.clock + 1, stored.clock};
    if (auto const sequence = sequences_.find(query.receiver); sequence != sequences_.end()) {
        JANUS_ASSERT(!sequence->second.pending().empty());
        report.oldest = std::min(report.oldest, sequence->second.pending().front());
    }
    return report;
}

} // namespace janus::detail
