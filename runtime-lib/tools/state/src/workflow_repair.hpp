#pragma once
// Keeps the repair of one row from leaving a workflow waiting forever. Each function takes folded
// rows, and does nothing for a grain that is not a workflow.

#include <string_view>

#include <janus/store.hpp>

#include "delivery/stored_posts.hpp"

namespace janus::tool {

/// Throws Problem if the workflow in `dumped` waits for a reply that may have been delivered since.
void require_restorable_step(StoreRow const& present, StoreRow const& dumped);
/// Gives a restored row the parents that wait for the row that it replaces.
void carry_over_joiners(StoreRow const& replaced, StoreRow& restored);
/// Adds the posts that fail the `step.join` of each parent that waits for a row that is removed.
void dismiss_joiners(StoreRow const& removed, Option<detail::StoredPosts>& posts, Timestamp now);

} // namespace janus::tool
