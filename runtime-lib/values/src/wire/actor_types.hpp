#pragma once
// The registry of the actor types that other nodes may start on this node, and the encoding of
// their arguments. Types register before `main`, and any thread may look them up.

#include <string>
#include <string_view>
#include <vector>

#include <janus/detail/wire/actor_type.hpp>

#include "wire/remote_call.hpp"

namespace janus::detail {

class ReferenceTable;
struct ProgramTypes;

// Returns the types of one node, sorted by signature. `types` is null for all of the process.
std::vector<ActorType const*> actor_types(ProgramTypes const* types);
// Returns null if the node has no type with this signature.
ActorType const* find_actor_type(std::string_view signature, ProgramTypes const* types);

struct EncodedArguments {
    std::string bytes;
    std::vector<RemoteCall> calls; // one for each `Reply` among the arguments
    std::string reason;            // why the arguments cannot be sent; empty if they can
};
EncodedArguments encode_arguments(ActorType const& type, ActorArguments const& arguments,
                                  ReferenceTable& table);

struct DecodedArguments {
    ActorArguments arguments; // null if the bytes were refused
    std::string reason;       // why the bytes were refused
};
// The bytes are untrusted. If they are refused, their calls fail with `Unhandled`.
DecodedArguments decode_arguments(ActorType const& type, std::string_view bytes,
                                  ReferenceTable& table);

} // namespace janus::detail
