#pragma once
// TransferredState is the state of a migrating grain whose row does not hold it, because the grain
// has `@persist(.none)`. It is encoded like a row, so it contains no transient field. Use these
// functions only in the grain's turns.

#include <cstdint>
#include <memory>
#include <string>

namespace janus::detail {

class GrainActivation;
class GrainContext;
class GrainState;
struct GrainType;
struct LoadedRow;

struct TransferredState {
    std::string bytes;
    std::uint32_t revision = 0;
    std::string layout = {}; ///< Is empty if the type has no schema.
};

/// Returns whether a deactivation leaves the grain's latest state out of its row.
bool transfers_state(GrainType const& type);

/// Returns false if the grain is active, and has a state to transfer that cannot be encoded.
bool can_encode_state(GrainActivation const& grain);

/// Returns what the next host needs besides the row, or null if it needs nothing. That is the state
/// of an active grain, or what the parts of an inactive one keep in memory. If the state cannot
/// be encoded, it logs a warning and returns null.
std::unique_ptr<TransferredState> state_to_transfer(GrainActivation const& grain);

/// Replaces the state that was restored from `loaded`. The differences count as unsaved changes. If
/// this version of the program cannot read `transferred`, it logs a warning and keeps the row's
/// state.
void restore_transferred_state(GrainContext const& grain, TransferredState transferred,
                               LoadedRow& loaded, GrainState& state);

} // namespace janus::detail
