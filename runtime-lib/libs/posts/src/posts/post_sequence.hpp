#pragma once
// PostSequence delivers the pending posts of one grain to one receiver, in order. It has one
// delivery in flight at a time, which begins with the oldest post that is not acknowledged. Only
// the sender's turns use it.

#include <optional>
#include <span>
#include <vector>

#include "commit/grain_context.hpp"
#include "delivery/stored_posts.hpp"
#include "observe/age_metric.hpp"
#include "posts/post_messages.hpp"
#include "posts/sequence_waker.hpp"
#include "seams/backoff.hpp"
#include "task/polled_task.hpp"

namespace janus::detail {

/// What the sequences of one sender share.
struct DeliveryProgress {
    // These posts are still in the outbox, but need no further delivery.
    std::vector<PostNumber> handled;
    std::vector<PostNumber> returned;
    std::uint64_t acknowledged = 0; ///< Counts the posts that were ever added to those lists.
    std::vector<Reply<PostNumber>> reports; ///< Are due when the handled posts are removed.
    bool is_stalled = false;                ///< See `PostDelivery::is_sender_stalled`.
};

class PostSequence {
public:
    /// The objects of the sender, which must outlive the sequence.
    struct Sender {
        GrainContext const& grain;
        PostState& state;
        DeliveryProgress& progress;
        SequenceWaker& waker;
    };

    /// `receiver` identifies the sequence to the waker.
    PostSequence(Sender sender, GrainId const& receiver);
    PostSequence(PostSequence const&) = delete;
    PostSequence& operator=(PostSequence const&) = delete;

    /// Appends a post of the outbox, which must be newer than the others.
    void append(PostNumber number) { numbers_.push_back(number); }
    /// Returns the posts that are not acknowledged, in order.
    std::span<PostNumber const> pending() const
    {
        return std::span(numbers_).subspan(acknowledged_);
    }
    /// Continues the protocol. Returns true once all posts are acknowledged, after which the
    /// sequence must be destroyed.
    bool poll() { return task_.poll(); }

private:
    PolledTask<> deliver_all();
    PostDelivery next_delivery(bool follows_failure) const;
    StoredPost const& oldest() const { return state_.stored().outbox.at(pending().front()); }
    Option<String> on_receipt(PostReceipt const& receipt, PostNumber last_delivered);
    String on_failure(AskError const& error);
    PolledTask<> return_recalled_posts();
    void acknowledge(PostNumber number, TurnOutcome const& outcome);
    void report_delay();
    void count_crash(PostNumber number, bool was_last_attempt);
    Duration next_backoff(String const& reason, Duration max_backoff);

    GrainContext const& grain_;
    PostState& state_;
    DeliveryProgress& progress_;
    SequenceWaker& waker_;
    GrainId const receiver_;
    std::vector<PostNumber> numbers_;
    std::size_t acknowledged_ = 0; // the length of the acknowledged prefix of numbers_
    Duration timeout_;
    RetryBackoff backoff_;           // has begun only if the last delivery has failed
    std::optional<Duration> log_at_; // when the present series of failures is logged
    std::optional<AgeMetric::Item> delayed_post_;
    PolledTask<> task_;
};

} // namespace janus::detail
