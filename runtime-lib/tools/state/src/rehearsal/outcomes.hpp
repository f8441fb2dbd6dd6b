#pragma once
// Hands the workflows of the tests over at each of their steps, and reports those that
// then do what neither version does alone. See docs/internals/rehearsal.md.

#include "progress.hpp"
#include "report.hpp"

namespace janus::tool {

struct RehearsedTest {
    Version const* version;
    std::size_t index; ///< Among the tests of that version.
    std::string title;
};

/// Also notes the steps that the tests do not reach, and those for which it has no verdict.
void compare_outcomes(Version const& older, Version const& newer,
                      std::vector<RehearsedTest> const& tests, Report& report,
                      RehearsalProgress& progress);

/// Returns the stored names of the steps, or nothing unless the schema is that of a workflow.
std::vector<std::string> steps_of(Schema const& schema, bool includes_retired = true);

} // namespace janus::tool
