#pragma once
// Describes the posts that wait in the outboxes of their senders. A post has only the name of its
// message, because the fields may be secret.

#include <janus/store.hpp>
#include <janus/task.hpp>

#include "delivery/stored_posts.hpp"
#include "schema/schema.hpp"

namespace janus::detail {

class GrainHost;

/// Limits the posts in one response.
inline constexpr std::size_t max_shown_posts = 100;

/// Returns up to `limit` posts of one outbox, the oldest first. Any thread may call it.
schema::json::array pending_posts_json(GrainHost const& host, StoreKey const& sender,
                                       StoredPosts const& posts, std::size_t limit);

/// Yields the response to `GET /api/posts`. Throws ApiError and StoreError.
Task<schema::json::value> find_pending_posts(GrainHost& host);

} // namespace janus::detail
