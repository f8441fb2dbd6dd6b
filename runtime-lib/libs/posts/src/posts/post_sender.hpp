#pragma once
// The sender's side of posts, which delivers a grain's outbox and handles the posts that come back.
// Only the grain's turns use these classes. See docs/internals/posts.md.

#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include <janus/detail/message/timer.hpp>
#include <janus/grain_ref.hpp>
#include <janus/store.hpp>

#include "commit/grain_context.hpp"
#include "delivery/stored_posts.hpp"
#include "message/dead_letter.hpp"
#include "message/timer.hpp"
#include "observe/metric_family.hpp"
#include "posts/post_messages.hpp"
#include "seams/backoff.hpp"
#include "task/polled_task.hpp"
#include "turn/turn_runner.hpp"

namespace janus::detail {

class PostSender;
struct DeadPostEvent;

// SequenceWaker wakes a sender, and tells it which of its PostSequences can continue. The cost of a
// receipt therefore does not depend on the number of receivers. A sequence is identified by its
// receiver.
class SequenceWaker {
public:
    /// Makes a sequence ready after some time, unless the alarm is destroyed before.
    class Alarm {
    public:
        /// `waker` and `receiver` must outlive the alarm.
        Alarm(SequenceWaker& waker, GrainId const& receiver, Duration time);
        Alarm(Alarm const&) = delete;
        Alarm& operator=(Alarm const&) = delete;
        ~Alarm();

        bool has_ended() const { return entry_ == waker_.alarms_.end(); }

    private:
        friend SequenceWaker;

        SequenceWaker& waker_;
        GrainId const& receiver_;
        std::multimap<Duration, Alarm*>::iterator entry_;
    };

    /// `grain` must outlive the waker.
    explicit SequenceWaker(GrainContext const& grain) : grain_(grain) {}

    /// Returns the listener for one request, which must be notified exactly once, on any thread.
    /// It then deletes itself, and it may outlive the waker.
    ReplyListener* make_listener(GrainId const& receiver);
    /// Returns a function for a Completion. Any thread may call it, and it may outlive the waker.
    std::function<void()> make_notifier(GrainId const& receiver);
    /// Appends the receivers of the sequences that have become ready since the last call. Some of
    /// those sequences may have ended.
    void take_ready(std::vector<GrainId>& receivers);
    /// Stops the timer, which otherwise stays armed for later alarms. No alarm may exist.
    void stop_timer();

private:
    struct Event;
    struct EventStack;

    std::shared_ptr<EventStack> const& events();

    GrainContext const& grain_;
    std::shared_ptr<EventStack> events_; // null until the first request
    std::multimap<Duration, Alarm*> alarms_;
    std::optional<Timer> timer_; // is due no later than the first alarm
};

/// What the sequences of one sender share.
struct DeliveryProgress {
    // These posts are still in the outbox, but need no further delivery.
    std::vector<PostNumber> handled;
    std::vector<PostNumber> returned;
    std::uint64_t acknowledged = 0; ///< Counts the posts that were ever added to those lists.
    std::vector<Reply<PostNumber>> reports; ///< Are due when the handled posts are removed.
    bool is_stalled = false;                ///< See `PostDelivery::is_sender_stalled`.
};

// PostSequence delivers the pending posts of one grain to one receiver, in order. It has one
// delivery in flight at a time, which begins with the oldest post that is not acknowledged.
class PostSequence {
public:
    /// The sender must outlive the sequence. `receiver` identifies the sequence to the waker.
    PostSequence(PostSender& sender, GrainId const& receiver);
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
    /// Returns true if the last delivery has failed, or has crashed its handler.
    bool is_retrying() const { return delayed_post_.has_value(); }
    /// Returns true if the receiver does not keep up, and has declared that it may lose posts.
    bool is_droppable() const;
    /// Removes the older half of the pending posts from the outbox, except the first one, and
    /// returns their number.
    std::size_t drop_older_posts();

private:
    PolledTask<> deliver_all();
    PostDelivery next_delivery(bool follows_failure) const;
    StoredPost const& oldest() const { return state_.stored().outbox.at(pending().front()); }
    Option<String> on_receipt(PostReceipt const& receipt, PostNumber last_delivered);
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

// PostSender empties a grain's outbox. It runs one PostSequence for each receiver, and removes the
// posts that have been handled.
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
    /// Returns true if posts are pending, and the last delivery to each receiver has failed.
    bool only_retries() const;
    /// Does what `remove_handled` does, and cancels the recovery if the outbox is then empty.
    void clean_up();
    /// Removes the handled posts, and returns the reply to a query, which is valid only after the
    /// next commit.
    OutboxReport report_for(OutboxQuery const& query);

private:
    friend PostSequence;

    struct ByKey {
        bool operator()(GrainId const& a, GrainId const& b) const
        {
            return std::pair(a.key.view(), a.type.view()) < std::pair(b.key.view(), b.type.view());
        }
    };

    void distribute_new_posts();
    void continue_sequence(GrainId const& receiver);
    void start_sequences();
    void drop_posts();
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

/// Describes a dead letter for the dashboard. Any thread may call it.
DeadPostEvent describe_dead_post(GrainHost const& host, StoreKey const& sender, PostNumber number,
                                 StoredPost const& post);

// ReturnedPosts passes the posts that a receiver has returned to the sender's `on_returned`. A post
// stays in the outbox until the commit of that hook. It becomes a dead letter if there is no such
// hook, or if the hook keeps crashing.
class ReturnedPosts {
public:
    /// Both arguments must outlive this object.
    ReturnedPosts(GrainContext const& grain, PostState& state) : grain_(grain), state_(state) {}

    /// Queues a returned post of the outbox for the hook.
    void add(PostNumber number) { waiting_.insert(number); }
    /// Chooses the next post for the hook, and counts that attempt in the state. Call it just
    /// before a commit, so that the count survives a crash of the hook.
    void prepare_turn();
    bool needs_hook() const
    {
        return !waiting_.empty() && grain_.type().returned_protocols != nullptr;
    }
    bool has_turn() const { return message_ != nullptr; }
    /// Returns the turn of the hook for the chosen post.
    GrainTurn take_turn(Grain& object);

private:
    void request_attempt(PostNumber number);
    void try_to_choose(PostNumber number);

    GrainContext const& grain_;
    PostState& state_;
    std::set<PostNumber> waiting_;
    std::optional<Countdown> retry_;
    Attempt attempt_; // for the post that is chosen, or will be next
    PostNumber chosen_ = {};
    OwnedEnvelope message_; // of the chosen post, until its hook begins
};

} // namespace janus::detail
