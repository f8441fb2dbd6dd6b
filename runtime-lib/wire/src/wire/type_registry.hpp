#pragma once
// The registries of the message types that this program can receive from other nodes, and of the
// actor types that other nodes may start here. Types register before `main`, and any thread may
// look them up.

#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include <janus/detail/wire/actor_type.hpp>
#include <janus/detail/wire/wire_message.hpp>
#include <janus/seams.hpp>

#include "wire/references.hpp"

namespace janus::detail {

/// The functions below take the types of one node, which are null for all types of the process.
struct ProgramTypes;
class ReferenceTable;

// -- message types

/// Returns the present and former names of a type, one on each line. A message carries all of them,
/// so that a renamed type is understood both by older and by newer versions of the program.
String wire_names_of(WireMessage const& type);

/// Returns the type that shares a name with `wire_names`, or null if there is none of this
/// revision.
WireMessage const* find_message_type(std::string_view wire_names, std::uint32_t revision,
                                     ProgramTypes const* types = nullptr);

/// Returns a description of the type for the log.
std::string message_type_text(std::string_view wire_names, std::uint32_t revision);

/// The wire names of a type, its revision, and a hash of the names and types of all its fields.
using MessageTypeEntry = std::tuple<String, std::uint32_t, std::uint64_t>;

/// Returns the program's types, sorted by name and revision. The first call is slow.
List<MessageTypeEntry> message_type_list(ProgramTypes const* types = nullptr);
/// Returns a hash of `message_type_list`, which is equal on all nodes that run the same program.
std::uint64_t message_type_digest(ProgramTypes const* types = nullptr);

/// Logs which of this node's message types the other node lacks, or declares differently.
void log_type_differences(Log& log, std::string_view other_node,
                          List<MessageTypeEntry> const& theirs, ProgramTypes const* types);

// -- actor types and their arguments

/// Returns the types of one node, sorted by signature.
std::vector<ActorType const*> actor_types(ProgramTypes const* types);
/// Returns null if the node has no type with this signature.
ActorType const* find_actor_type(std::string_view signature, ProgramTypes const* types);

/// The arguments for an actor's constructor, ready to be sent.
struct EncodedArguments {
    std::string bytes;
    std::vector<RemoteCall> calls; // one for each `Reply` among the arguments
    std::string reason;            // why the arguments cannot be sent; empty if they can
};
/// Encodes the arguments with which another node is to start an actor.
EncodedArguments encode_arguments(ActorType const& type, ActorArguments const& arguments,
                                  ReferenceTable& table);

struct DecodedArguments {
    ActorArguments arguments; // null if the bytes were refused
    std::string reason;       // why the bytes were refused
};
/// Reverses `encode_arguments` for untrusted bytes. If they are refused, their calls fail with
/// `Unhandled`.
DecodedArguments decode_arguments(ActorType const& type, std::string_view bytes,
                                  ReferenceTable& table);

} // namespace janus::detail
