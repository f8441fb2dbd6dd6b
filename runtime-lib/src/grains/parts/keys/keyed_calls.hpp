#pragma once
// The part that is the grain's side of `ask` with a key. It replies to a repeated call from the
// stored replies, and stores the reply to a new call in the commit of its atomic turn.

#include "activation/part_kind.hpp"

namespace janus::detail {

PartKind const& keys_kind();

} // namespace janus::detail
