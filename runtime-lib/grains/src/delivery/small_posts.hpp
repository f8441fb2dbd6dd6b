#pragma once
// Every write of a small state encodes all of its StoredPosts, which have dozens of tiny fields.
// This encoder has a fixed buffer and keeps no unknown fields, so it is much faster for them.

#include "delivery/stored_posts.hpp"

namespace janus::detail {

/// Returns what StateWriter would write as the body of this record. Returns null if the result
/// would exceed about `large_value`, or if the posts hold a reply, an error or NewerFields. Any
/// thread may call it.
Option<Bytes> try_encode_small(StoredPosts const& posts);

} // namespace janus::detail
