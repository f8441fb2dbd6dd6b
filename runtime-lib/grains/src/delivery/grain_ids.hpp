#pragma once
// Converts between grains and the GrainIds under which they are stored.

#include <string>

#include <janus/grain_ref.hpp>

namespace janus::detail {

class GrainContext;
class GrainHost;

/// Returns the stored identity of the grain.
GrainId id_of(GrainContext const& grain);
/// Returns the grain's address, which is empty if no node can have such a grain with these
/// protocols.
Address find_by_id(GrainHost& host, GrainId const& grain, Protocols const& protocols = {});
/// Returns the grain's name for the log, such as `Account("ann")`.
std::string text_of_id(GrainHost const& host, GrainId const& grain);

} // namespace janus::detail
