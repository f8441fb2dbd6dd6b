#pragma once
// The orderly shutdown of a node's actors.

#include <janus/detail/message/cell.hpp>

namespace janus::detail {

// Stops the root supervisors and the unsupervised actors one at a time, newest first, and waits for
// each. It blocks, so it must not be called on a worker.
void stop_actors(Runtime& runtime);

} // namespace janus::detail
