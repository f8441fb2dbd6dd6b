#pragma once
// A handover gives the store that one version has left to the other version, and judges the result.
// The first version serves as the control, so that only the effects of the change are reported.

#include "report.hpp"

namespace janus::tool {

struct Handover {
    Version const& from;
    Version const& to;
    Snapshot const& snapshot;
    std::uint64_t seed = 1;
    std::string origin; ///< Continues the word "found" in the report.
};

/// Returns the store as `to` leaves it, or nothing after a defect that would only cause others.
std::optional<Snapshot> hand_over(Handover const& handover, Report& report);

/// Returns whether a row has the state of a grain.
bool is_grain_row(Rows::value_type const& row);

} // namespace janus::tool
