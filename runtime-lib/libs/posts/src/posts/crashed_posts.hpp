#pragma once
// CrashedPosts remembers which posts have crashed a grain, until their senders have counted that.
// It outlives the incarnation, because the first receipt may be lost. It always is if a grain has
// posted to itself. Only the turns of the grain's cell use it.

#include "posts/post_messages.hpp"

namespace janus::detail {

class CrashedPosts {
public:
    /// Identifies one run of the handler of a sender's post.
    struct Run {
        PostNumber number = {};
        std::uint32_t crashes = 0; ///< Before this run.
    };

    void add(GrainId const& sender, Run run) { runs_.set(sender, run); }
    bool is_empty() const { return runs_.is_empty(); }
    void remove(GrainId const& sender) { runs_.remove(sender); }
    /// Returns true if the post's count of crashes lacks the latest one.
    bool is_uncounted(GrainId const& sender, DeliveredPost const& post) const
    {
        Option<Run> const failed = runs_.get(sender);
        return failed.is_some() && failed->number == post.number && failed->crashes >= post.crashes;
    }

private:
    HashMap<GrainId, Run> runs_;
};

} // namespace janus::detail
