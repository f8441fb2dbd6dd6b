#pragma once
// Finds grains and their pending work in rows, without activating them.

#include <janus/detail/grain/grain_base.hpp>

#include "delivery/stored_posts.hpp"
#include "delivery/stored_replies.hpp"
#include "parts/reminders/reminders.hpp"
#include "sim/rehearsal/step.hpp"
#include "workflows/stored_workflow.hpp"

namespace janus::detail::rehearsal {

/// A grain in a snapshot, with its type if this program has that type.
struct StoredGrain {
    explicit StoredGrain(StoreKey const& row);
    explicit StoredGrain(GrainId const& id);

    /// Returns the row that an activation would load, which is empty if there is none.
    StoreRow const& row_in(Rows const& rows) const;
    std::string title() const;
    /// Returns a defect of this grain. `subject` tells it from others of its kind in the grain.
    Defect defect(DefectKind kind, std::string text, std::string_view subject = {}) const;
    /// Returns a defect of one of this grain's posts. `text` continues the post's title.
    Defect defect(DefectKind kind, StoredPost const& post, std::string_view text) const;
    std::string title_of(StoredPost const& post) const;

    StoreKey name;
    GrainType const* type = nullptr; ///< Null if this program cannot name the grain.
};

/// Returns the grains that have state.
std::vector<StoredGrain> grains_in(Rows const& rows);
StoredPosts posts_in(StoreRow const& row);
StoredReplies replies_in(StoreRow const& row);
std::vector<Reminder> reminders_in(StoreRow const& row);
/// Returns a workflow that has not started if the row has none.
StoredWorkflow workflow_in(StoreRow const& row);
/// Returns the name that the message's type had when it was stored.
std::string protocol_of(StoredMessage const& message);
/// Encodes the object's fields, without the hidden and the unknown ones.
std::string fields_of(Grain const& object);

} // namespace janus::detail::rehearsal
