//! Finds the locals that a body uses and declares, for captures and unused parameters.
#pragma once

#include "semantics/program/program.hpp"

#include <unordered_set>
#include <vector>

namespace janus::lowering {

struct LocalUsage {
    std::vector<semantics::Local const*> used;         // in order of first mention
    std::unordered_set<semantics::Local const*> bound; // declared in the body
    bool actor_functions = false; // the body uses a function or the cache of its actor

    bool uses(semantics::Local const* local) const;
};

LocalUsage local_usage_in(semantics::Expr& body);

} // namespace janus::lowering
