#include "parts/posts/post_sender.hpp"

#include "parts/posts/grain_ids.hpp"
#include "parts/posts/post_timing.hpp"

namespace janus::detail {

namespace {

// A handled post may stay in the outbox, because delivering it again is harmless. It is removed by
// the next write, or after this time by a write of its own.
constexpr Duration outbox_cleaning_interval = seconds(1);

} // namespace

PostSender::PostSender(GrainContext const& grain, PostState& state)
    : grain_(grain), state_(state), cleaning_(clean_up_regularly())
{}

void PostSender::poll()
{
    distribute_new_posts();
    waker_.take_ready(ready_);
    for (GrainId const& receiver : ready_) {
        auto const sequence = sequences_.find(receiver);
        if (sequence != sequences_.end() && sequence->second.poll()) {
            sequences_.erase(sequence);
        }
    }
    ready_.clear();
    cleaning_.poll();
    if (state_.is_changed() || state_.is_full(grain_.type())) {
        remove_handled();
    }
}

void PostSender::distribute_new_posts()
{
    StoredPosts const& stored = state_.stored();
    PostNumber const first = std::exchange(distributed_up_to_, stored.clock) + 1;
    if (first > stored.clock) {
        return;
    }
    for (auto const& [number, post] : stored.outbox.range(first, INT64_MAX)) {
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
}

void PostSender::clean_up()
{
    remove_handled();
    if (state_.stored().outbox.is_empty()) {
        state_.cancel_recovery();
        waker_.stop_timer();
    }
}

PolledTask<> PostSender::clean_up_regularly()
{
    for (;;) {
        co_await until([this] {
            return !progress_.handled.empty() ||
                   (state_.stored().outbox.is_empty() && state_.stored().recover_at != 0);
        });
        Countdown const pause(grain_.cell(), outbox_cleaning_interval);
        co_await until_end_of(pause);
        clean_up();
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
