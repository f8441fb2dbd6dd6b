#pragma once
// The receiver's side of posts, which handles each post once by keeping a mark for each sender.
// Only the grain's turns use these classes. See docs/internals/posts.md.

#include <list>
#include <memory>
#include <optional>

#include "commit/grain_context.hpp"
#include "delivery/stored_message.hpp"
#include "delivery/stored_posts.hpp"
#include "message/dead_letter.hpp"
#include "posts/durable_caller.hpp"
#include "posts/post_messages.hpp"
#include "task/polled_task.hpp"
#include "turn/turn_runner.hpp"

namespace janus::detail {

/// Identifies one run of the handler of a sender's post.
struct PostRun {
    PostNumber number = {};
    std::uint32_t crashes = 0; ///< Before this run.
};

/// The posts that have crashed a grain, by sender, until their senders have counted that. The map
/// outlives the incarnation, because the first receipt may be lost. It always is if a grain has
/// posted to itself.
using CrashedPosts = HashMap<GrainId, PostRun>;

// PostReceiver decides which delivered posts a grain must handle, records them in its marks, and
// sends the receipts. It works on one delivery at a time.
class PostReceiver {
public:
    /// All arguments must outlive the receiver.
    PostReceiver(GrainContext const& grain, PostState& state, CrashedPosts& crashed)
        : grain_(grain), state_(state), crashed_(crashed)
    {}

    /// Queues a delivery. It replaces a parked delivery of the same sender.
    void accept(PostDelivery delivery);
    /// Replies to deliveries until it finds a post that the grain must handle. Call it just before
    /// a commit, which releases the receipts.
    void prepare_turn();
    bool is_idle() const { return deliveries_.empty(); }
    /// Returns true if a delivery waits for its Attempt or pauses. It holds up no other request.
    bool has_parked() const { return !parked_.empty(); }
    /// Returns true if a higher floor could make a delivery stale that is waiting or expected.
    bool needs_present_floor() const
    {
        return !is_idle() || has_parked() || expects_stale_sender();
    }
    bool has_turn() const { return message_ != nullptr; }
    /// Returns the turn of the post that `prepare_turn` has found. Requires `has_turn`.
    GrainTurn take_turn();
    /// Returns true from `take_turn` until the post has its outcome.
    bool is_in_turn() const { return is_in_turn_; }
    /// Returns a string that identifies the post of the present turn among all posts.
    String id_of_turn() const;
    /// Notifies the sender that the handler of the post has crashed. `event` is for the metrics.
    void report_crash(std::string_view event = "crashed");
    /// Reports that the state has been encoded. `write_id` is that of a write which the store gets
    /// at once, so that it holds no other turn, or else 0.
    void note_encoded(std::uint64_t write_id);
    /// Counts a crash for the post, if any, whose turn has left a state that cannot be encoded.
    void blame_encoding();
    /// Counts a crash for the post, if any, that was alone in a write which the store has rejected.
    void blame_write(std::uint64_t write_id);

private:
    struct Accepted : PostDelivery {
        Attempt attempt = {};
        bool has_added_mark = false;
        std::unique_ptr<TurnRepetition> repetition = {}; // of its next post
        Option<PostMark> former_mark = {};               // see `stage`
    };
    struct BegunPost {
        GrainId sender;
        PostRun run;
        std::uint64_t write_id = 0;
    };
    // A sender that has been told to raise its clock, and has yet to come back.
    struct StaleSender {
        GrainId sender;
        Duration expected_until;
    };

    std::optional<PostReceipt> examine(PostDelivery const& delivery);
    std::optional<PostReceipt> examine_new_post(DeliveredPost const& post, PostNumber mark);
    std::optional<PostReceipt> pass_notice_on(PostNumber mark);
    AttemptVerdict request_attempt();
    void stage(TurnOutcome const* outcome);
    void record(TurnResult result);
    void set_mark(TurnOutcome outcome);
    void finish_turn(TurnOutcome outcome, bool is_marked = false);
    void park_first_delivery();
    PostReceipt give_up();
    void examine_deliveries();
    bool expects_stale_sender() const;
    Reply<PostNumber> request_report() const;
    void forget_first_delivery();
    void count_crash(BegunPost const& post, std::string_view event = "crashed");
    PostReceipt crash_receipt() const;
    void send_receipt(PostReceipt receipt);

    GrainContext const& grain_;
    PostState& state_;
    CrashedPosts& crashed_;
    std::list<Accepted> deliveries_;
    std::list<Accepted> parked_;
    HashMap<GrainId, std::list<Accepted>::iterator> parked_by_sender_;
    std::size_t turns_since_unparking_ = 0;
    std::optional<Duration> busy_since_;    // when the first post of the first delivery was chosen
    DeliveredPost const* chosen_ = nullptr; // a post of the first delivery
    OwnedEnvelope message_;                 // of the chosen post, until its handler begins
    // The purge horizon at the first use. It stays fixed, so that a backlog makes no delivery
    // stale.
    std::optional<PostNumber> horizon_;
    std::unique_ptr<StaleSender> stale_sender_;
    std::optional<BegunPost> unencoded_; // from the start of its turn until its commit begins
    std::optional<BegunPost> written_;   // the last post that has had a write of its own
    bool is_in_turn_ = false;
};

// MarkPruning removes the marks of senders that have fallen silent, so that a row grows with
// the number of its active senders and not with its history. A mark never expires by age, because a
// copy of a post can arrive arbitrarily late.
class MarkPruning {
public:
    /// Both arguments must outlive this object.
    MarkPruning(GrainContext const& grain, PostState& state) : grain_(grain), state_(state) {}

    /// Prunes in rounds while there are many marks. Call it between two turns, just before a
    /// commit.
    void poll();
    /// Removes the marks whose senders have reported, if there are few marks and the row must be
    /// written anyway. Call it like `poll`.
    void prune_with_write();

private:
    GrainContext const& grain_;
    PostState& state_;
    std::optional<PolledTask<>> rounds_;
    bool was_polled_ = false;
};

/// Returns true if the marks are worth queries and a write of their own, because there are many or
/// because the purge has found an outcome in them.
bool needs_pruning(PostState const& state);

} // namespace janus::detail
