//! Finds the replies that could leave a grain before its commit.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/walk.hpp"

namespace janus::semantics {

/// Warns where a durable grain passes a `Reply` to a new actor or into a channel. Unlike a message,
/// neither waits for the commit, so the caller could get a reply for a change that is then lost.
void check_early_replies(Owner owner, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
