#pragma once
// Shows which lines of some code differ between two versions.

#include "workflow_schema.hpp"

namespace janus::tool {

/// Returns a title and the first few lines that were removed or added, each after a line break.
/// Returns an empty string if the texts are equal.
std::string changed_lines(std::string_view title, std::vector<SourceLine> const& before,
                          std::vector<SourceLine> const& now);

} // namespace janus::tool
