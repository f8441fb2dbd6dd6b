#pragma once
// What another part of a grain needs to make durable calls and to send notices; see PostKind.

#include "commit/grain_part.hpp"
#include "delivery/stored_posts.hpp"

namespace janus::detail {

/// Adds a post to the outbox of an active grain, and returns its number. Panics as `post` does.
PostNumber add_stored_post(GrainActivation& grain, StoredPost post);

/// The part that receives a grain's notices and the replies to its durable calls. The library for
/// workflows implements it. Only the turns of the grain's cell use it.
class DurableCaller : public GrainPart {
public:
    static constexpr int rank = part_rank::durable_caller;

    /// Passes on the outcome of a durable call. Returns true if the part has taken it, so that the
    /// next commit removes the call from the outbox. Call it between two handlers.
    virtual bool accept_reply(PostNumber call, TurnOutcome const& outcome) = 0;
    /// Returns true if the part has taken the notice, which the next commit then acknowledges. Call
    /// it between two handlers.
    virtual bool accept_notice(StoredMessage const& notice) = 0;
    /// Reports what has become of a post that is still in the outbox.
    virtual void on_receipt(PostNumber post, TurnOutcome const& outcome) = 0;
    /// Returns true if the part's work has ended, so that no further post is to be expected.
    virtual bool has_ended() const = 0;
};

} // namespace janus::detail
