#pragma once
// Describes the key and the messages of a grain type for `janusc call`. The description is derived
// from the types that the codec uses, so it also exists for grains that are written in C++.

#include <string>

#include <janus/detail/grain/grain_base.hpp>

namespace janus::detail {

/// Returns JSON that `schema::Schema` can read, with the members `name`, `key`, `messages` and
/// `types`. `revisions` has the revision of each protocol in `messages`. A `Result` is a union with
/// the cases `Ok` and `Err`, each with the field `value`. The type of a reply is wrapped in a
/// tuple, because a reply is encoded like one. Returns an empty string if the default value of a
/// field panics. Any thread may call it.
std::string describe_grain(GrainType const& type);

} // namespace janus::detail
