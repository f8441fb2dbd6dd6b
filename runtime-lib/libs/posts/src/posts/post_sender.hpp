#pragma once
// PostSender empties a grain's outbox. It runs one PostSequence for each receiver, and removes the
// posts that have been handled. Only the grain's turns use it.

#include <list>
#include <map>
#include <optional>
#include <vector>

#include "message/countdown.hpp"
#include "posts/post_sequence.hpp"

namespace janus::detail {

class PostSender {
public:
    /// Both arguments must outlive the sender.
    PostSender(GrainContext const& grain, PostState& state) : grain_(grain), state_(state) {}
    PostSender(PostSender const&) = delete;
    PostSender& operator=(PostSender const&) = delete;

    /// Reports that the running turn has added a post.
    void on_post();
    /// Reports that the grain is unlikely to post again, however often it has so far.
    void expect_no_post() { expects_post_ = false; }
    /// Starts to deliver the new posts of the outbox, and takes in the receipts. Call it just
    /// before a commit, which releases the deliveries.
    void poll();
    DeliveryProgress& progress() { return progress_; }
    /// Returns the posts that have been returned since the last call.
    std::vector<PostNumber> take_returned() { return std::exchange(progress_.returned, {}); }
    /// Removes the handled posts from the outbox, which makes a commit necessary.
    void remove_handled();
    /// Returns true if all posts are handled, no other is expected, and the row is still due.
    bool only_awaits_cleaning() const;
    /// Does what `remove_handled` does, and cancels the recovery if the outbox is then empty.
    void clean_up();
    /// The report is valid only after the next commit.
    OutboxReport report_for(OutboxQuery const& query);

private:
    struct ByKey {
        bool operator()(GrainId const& a, GrainId const& b) const
        {
            return std::pair(a.key.view(), a.type.view()) < std::pair(b.key.view(), b.type.view());
        }
    };

    void distribute_new_posts();
    void continue_sequence(GrainId const& receiver);
    void start_sequences();
    void clean_up_if_due();

    GrainContext const& grain_;
    PostState& state_;
    DeliveryProgress progress_;
    SequenceWaker waker_{grain_};
    std::map<GrainId, PostSequence, ByKey> sequences_; // by receiver
    std::vector<GrainId> ready_;                       // the sequences that the next poll continues
    std::list<GrainId> unstarted_; // the sequences that have yet to deliver anything
    std::size_t recently_started_ = 0;
    std::optional<Countdown> pacing_;   // while there are unstarted sequences
    PostNumber distributed_up_to_ = {}; // a value of the clock
    bool expects_post_ = false;         // another post is likely to come soon, and to cause a write
    Duration last_post_at_;
    std::optional<Countdown> cleaning_;
    Duration cleaning_at_; // when `cleaning_` ends
};

} // namespace janus::detail
