#pragma once
// CrashedPosts remembers which posts have crashed a grain, until their senders have counted that.
// It outlives the incarnation, because the first receipt may be lost. It always is if a grain has
// posted to itself. Only the turns of the grain's cell use it.

#include "parts/posts/post_messages.hpp"

namespace janus::detail {

class CrashedPosts {
public:
    void add(GrainId const& sender, DeliveredPost const& post)
    {
        attempts_.set(sender, {post.number, post.crashes});
    }
    bool is_empty() const { return attempts_.is_empty(); }
    void remove(GrainId const& sender) { attempts_.remove(sender); }
    /// Returns true if the post's count of crashes lacks the latest one.
    bool is_uncounted(GrainId const& sender, DeliveredPost const& post) const
    {
        Option<Attempt> const failed = attempts_.get(sender);
        return failed.is_some() && failed->number == post.number && failed->crashes >= post.crashes;
    }

private:
    struct Attempt {
        PostNumber number = {};
        std::uint32_t crashes = 0; // before this attempt
    };

    HashMap<GrainId, Attempt> attempts_;
};

} // namespace janus::detail
