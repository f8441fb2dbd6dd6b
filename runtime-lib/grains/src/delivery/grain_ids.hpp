#pragma once
// Finds the grain that a stored GrainId refers to.

#include <string>

#include <janus/grain_ref.hpp>

namespace janus::detail {

class GrainContext;
class GrainHost;

GrainId id_of(GrainContext const& grain);
/// Returns an empty address if no node can have such a grain.
Address find_by_id(GrainHost& host, GrainId const& grain, Protocols const& protocols = {});
/// Returns the grain's name for the log, such as `Account("ann")`.
std::string text_of_id(GrainHost const& host, GrainId const& grain);

} // namespace janus::detail
