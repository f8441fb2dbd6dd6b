#pragma once
// ProgramTypes lists the types of one version of a program. A real node has every type that is
// linked into its process. A simulated node may be given such a list instead, so that two versions
// of a program, whose types have the same names, can run side by side in one process.

#include <vector>

namespace janus {
class WireMessage;
}

namespace janus::detail {

struct ActorType;
struct GrainType;

struct ProgramTypes {
    std::vector<GrainType const*> grains;
    std::vector<WireMessage const*> messages;
    std::vector<ActorType const*> actors = {}; // those that other nodes may start
};

} // namespace janus::detail
