#pragma once
// The grain's side of `ask` with a key. This kind also loads the stored replies of exposed calls.

#include "activation/part_kind.hpp"

namespace janus::detail {

PartKind const& keys_kind();

} // namespace janus::detail
