#pragma once
// The part that runs the protocol of durable messages between the messages of a grain
// (docs/internals/posts.md). A turn for a post or for `on_returned` is atomic: its changes are
// committed together with the record that it is done, or not at all.

#include "activation/part_kind.hpp"

namespace janus::detail {

PartKind const& posts_kind();

} // namespace janus::detail
