#pragma once
// Describes all actors of a system as text: first the supervision trees, then the unsupervised
// actors. Any thread may call it. While actors are running, the lines are not a consistent
// snapshot.

#include <string>

namespace janus::detail {

class Runtime;

std::string describe_actors(Runtime& runtime);

} // namespace janus::detail
