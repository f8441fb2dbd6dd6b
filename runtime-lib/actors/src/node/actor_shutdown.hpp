#pragma once
// The orderly shutdown of the actors of a node.

namespace janus::detail {

class Node;

// Stops the root supervisors and the unsupervised actors, and kills those that have not ended
// within `Node::time_for_stop_step`. It blocks, so it must not be called on a worker.
void stop_actors(Node& node);

} // namespace janus::detail
