#pragma once
// The posts with which a parent waits for another workflow; see docs/internals/workflow-runtime.md.

#include <janus/codec.hpp>
#include <janus/workflow.hpp>

#include "delivery/stored_posts.hpp"

namespace janus::detail {

inline constexpr std::string_view join_protocol = "@Workflow";

/// The content of the notices `Join` and `JoinAgain`, which have the parent, and of `Joined`, which
/// has the outcome.
struct JoinNotice {
    String step_id;
    GrainId parent;
    StepOutcome outcome = {};

    /// Returns the post that fails the join of a parent whose child has lost its state.
    static StoredPost of_removed_child(GrainId const& parent, String const& step_id)
    {
        JoinNotice const notice{step_id, {}, {Error(AskError{AskError::ActorDead{}})}};
        return notice.to_post(parent, "Joined");
    }
    StoredPost to_post(GrainId const& receiver, char const* case_name) const
    {
        std::string const bytes = encode(*this).unwrap();
        return {receiver,
                {String(join_protocol), 1, String(case_name), Bytes(std::string_view(bytes))},
                PostKind::notice};
    }
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("step_id", step_id, "#1");
        archive& stored_field("parent", parent, "#2");
        archive& stored_field("outcome", outcome, "#3");
    }
};

} // namespace janus::detail
