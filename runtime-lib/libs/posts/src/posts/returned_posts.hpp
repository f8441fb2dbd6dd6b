#pragma once
// ReturnedPosts passes the posts that a receiver has returned to the sender's `on_returned`. A post
// stays in the outbox until the commit of that hook. It becomes a dead letter if there is no such
// hook, or if the hook keeps crashing. Only the grain's turns use it.

#include <optional>
#include <set>

#include <janus/store.hpp>

#include "delivery/stored_posts.hpp"
#include "message/owned_envelope.hpp"
#include "posts/post_timing.hpp"
#include "turn/turn_runner.hpp"

namespace janus::detail {

struct DeadPostEvent;

/// Describes a dead letter for the dashboard. Any thread may call it.
DeadPostEvent describe_dead_post(GrainHost const& host, StoreKey const& sender, PostNumber number,
                                 StoredPost const& post);

class ReturnedPosts {
public:
    /// Both arguments must outlive this object.
    ReturnedPosts(GrainContext const& grain, PostState& state) : grain_(grain), state_(state) {}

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
    void discard_oldest_dead_letters();

    GrainContext const& grain_;
    PostState& state_;
    std::set<PostNumber> waiting_;
    std::optional<Countdown> retry_;
    Attempt attempt_; // for the post that is chosen, or will be next
    PostNumber chosen_ = {};
    OwnedEnvelope message_; // of the chosen post, until its hook begins
};

} // namespace janus::detail
