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
    for (auto sequence = sequences_.begin(); sequence != sequences_.end();) {
        sequence = sequence->second.poll() ? sequences_.erase(sequence) : std::next(sequence);
    }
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
        StoreKey key{receiver.type.to_std(), std::string(receiver.key.view())};
        sequences_.try_emplace(std::move(key), grain_, state_, progress_)
            .first->second.append(number);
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
    return report_of(state_.stored(), query);
}

} // namespace janus::detail
