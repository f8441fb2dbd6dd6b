#pragma once
// Version is one of the two built programs of a rehearsal.

#include <memory>

#include "schema/schema.hpp"
#include "sim/rehearsal/step.hpp"

namespace janus::tool {

using namespace janus::schema;
using namespace janus::detail::rehearsal;

/// Thrown when a step has crashed or hung its process.
struct StepEnded {
    Defect defect;
};

class StepServer;

struct Version {
    /// Runs a step in a new process. Throws StepEnded, or Problem if the program cannot run at all.
    StepResult run(StepRequest const& request, Snapshot const& snapshot = {}) const;
    /// Returns the schema of the type that has this name, or null.
    Schema const* schema_of(std::string_view type) const;
    std::string_view title() const { return is_new ? "the new version" : "the old version"; }

    bool is_new = false;
    std::string folder; ///< The working folder, in which the program finds its janus.toml.
    std::string program;
    std::vector<std::string> arguments = {};
    std::vector<Schema> schemas = {};
    mutable std::shared_ptr<StepServer> server = {}; ///< The first step starts it.
};

} // namespace janus::tool
