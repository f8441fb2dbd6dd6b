//! Finds the durable messages that a grain posts.
#pragma once

#include "semantics/program/program.hpp"

#include <vector>

namespace janus::semantics {

/// Returns the calls of `post` in those handlers, hooks and functions of the actor that have been
/// checked so far.
std::vector<IntrinsicCall const*> posts_of(Actor& actor);

} // namespace janus::semantics
