#pragma once
// Decides whether a workflow that was handed over has done what one version does alone.

#include "version.hpp"

namespace janus::tool {

/// The traces of one instance under several seeds. A value that differs between them comes from the
/// clock or from chance.
using TraceRuns = std::vector<InstanceTrace>;

/// What one version does with an instance.
struct Baseline {
    TraceRuns runs;                  ///< The first is from a replay without a restart.
    std::set<std::string> own_steps; ///< The steps that the instance may rightly have skipped.
};

enum class TraceMatch : std::uint8_t {
    none,
    partial, ///< The actions are equal as far as they go, but one run has stopped too early.
    full
};

/// Compares the run `index` of the instance that was handed over with all runs of the baseline.
TraceMatch match_trace(TraceRuns const& handed, std::size_t index, Baseline const& baseline);

/// Returns a phrase such as "keeps looping".
std::string describe_end(InstanceTrace const& trace);
/// Returns indented lines with the first run of each, around the places where they part.
std::string show_traces(TraceRuns const& handed, Baseline const& older, Baseline const& newer);

} // namespace janus::tool
