#pragma once
// PostSequence delivers the pending posts of one grain to one receiver, in order. It has one
// delivery in flight at a time, which begins with the oldest post that is not acknowledged. Only
// the sender's turns use it.

#include <deque>
#include <optional>
#include <vector>

#include "commit/grain_context.hpp"
#include "delivery/post_state.hpp"
#include "observe/age_metric.hpp"
#include "parts/posts/post_messages.hpp"
#include "seams/backoff.hpp"
#include "task/polled_task.hpp"

namespace janus::detail {

/// What the sequences of one sender share.
struct DeliveryProgress {
    // These posts are still in the outbox, but need no further delivery.
    std::vector<PostNumber> handled;
    std::vector<PostNumber> returned;
    std::uint64_t acknowledged = 0; ///< Counts the posts that were ever added to those lists.
    bool is_stalled = false;        ///< See `PostDelivery::is_sender_stalled`.
};

class PostSequence {
public:
    /// All three arguments must outlive the sequence.
    PostSequence(GrainContext const& grain, PostState& state, DeliveryProgress& progress);
    PostSequence(PostSequence const&) = delete;
    PostSequence& operator=(PostSequence const&) = delete;

    /// Appends a post of the outbox, which must be newer than the others.
    void append(PostNumber number) { pending_.push_back(number); }
    /// Continues the protocol. Returns true once all posts are acknowledged, after which the
    /// sequence must be destroyed.
    bool poll() { return task_.poll(); }

private:
    PolledTask<> deliver_all();
    PostDelivery next_delivery(bool follows_failure) const;
    StoredPost const& oldest() const { return state_.stored().outbox.at(pending_.front()); }
    Option<String> on_receipt(PostReceipt const& receipt, PostNumber last_delivered);
    String on_failure(AskError const& error);
    PolledTask<> return_recalled_posts();
    void acknowledge(PostNumber number, Option<AskError> const& error);
    void report_delay();
    void count_crash(PostNumber number, bool was_last_attempt);
    Duration next_backoff(String const& reason, Duration max_backoff);

    GrainContext const& grain_;
    PostState& state_;
    DeliveryProgress& progress_;
    std::deque<PostNumber> pending_;
    Duration timeout_;
    RetryBackoff backoff_;           // has begun only if the last delivery has failed
    std::optional<Duration> log_at_; // when the present series of failures is logged
    std::optional<AgeMetric::Item> delayed_post_;
    PolledTask<> task_;
};

} // namespace janus::detail
