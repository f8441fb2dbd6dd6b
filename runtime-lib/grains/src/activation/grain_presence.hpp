#pragma once
// Finds out whether a grain exists, without remembering its name or claiming its row. Any thread
// may use it.

#include <functional>
#include <string>

#include "activation/grain_host.hpp"

namespace janus::detail {

/// The values travel between a node and its clients.
enum class GrainPresence : std::uint8_t {
    unknown, ///< The store or the nodes cannot be reached.
    absent,  ///< The grain would be activated in its initial state.
    possible
};

/// Is called once on any thread, unless the node stops first.
using PresenceFound = std::function<void(GrainPresence)>;

/// Asks a node on behalf of a client, which has no store. Only a client has it in a slot.
class RemotePresence {
public:
    virtual void find_presence(GrainType const& type, std::string key, PresenceFound done) = 0;

protected:
    ~RemotePresence() = default;
};

/// Returns true if this process keeps more of the grain than its name.
bool is_grain_in_memory(GrainHost& host, GrainType const& type, std::string_view key);

void find_presence(GrainHost& host, GrainType const& type, std::string key, PresenceFound done);

} // namespace janus::detail
