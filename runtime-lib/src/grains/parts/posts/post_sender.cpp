#include "parts/posts/post_sender.hpp"

#include "commit/grain_bugs.hpp"
#include "parts/posts/early_effects.hpp"
#include "parts/posts/grain_ids.hpp"
#include "parts/posts/post_timing.hpp"

namespace janus::detail {

namespace {

// A handled post may stay in the outbox, because delivering it again is harmless. It is removed by
// the next write, or after this time by a write of its own.
constexpr Duration outbox_cleaning_interval = seconds(1);

} // namespace

void PostSender::on_post()
{
    Duration const gap = wall_time_of(state_.stored().clock) - wall_time_of(state_.written_clock());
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
        auto const sequence = sequences_.find(receiver);
        if (sequence != sequences_.end() && sequence->second.poll()) {
            sequences_.erase(sequence);
        }
    }
    ready_.clear();
    if (state_.is_changed() || state_.is_full(grain_.type())) {
        remove_handled();
    }
    clean_up_if_due();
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
        if (post.error.is_some()) {
            progress_.returned.push_back(number);
            continue;
        }
        GrainId const receiver = with_present_name(grain_.host(), post.receiver);
        auto const [sequence, is_new] = sequences_.try_emplace(
            receiver, PostSequence::Sender{grain_, state_, progress_, waker_}, receiver);
        sequence->second.append(number);
        if (is_new) {
            ready_.push_back(receiver);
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
    if (stored.sender_type != query.sender_type) {
        return report;
    }
    // A sequence may have begun before this node learned of the receiver's other name.
    for (GrainId const& name : {query.receiver, with_present_name(grain_.host(), query.receiver)}) {
        if (auto const sequence = sequences_.find(name); sequence != sequences_.end()) {
            JANUS_ASSERT(!sequence->second.pending().empty());
            report.oldest = std::min(report.oldest, sequence->second.pending().front());
        }
    }
    return report;
}

} // namespace janus::detail
