#pragma once
// The orderly shutdown of a node's actors.

#include <initializer_list>

#include <janus/detail/message/cell.hpp>

namespace janus::detail {

class Node;

/// Stops the root supervisors and the unsupervised actors, and kills those that have not ended
/// within `Node::time_for_stop_step`. It blocks, so it must not be called on a worker.
void stop_actors(Node& node);
/// Logs the actors with one of these owners that are still running, if there are any.
void report_unfinished(Runtime& runtime, std::initializer_list<Owner> owners);

} // namespace janus::detail
