//! Generates the body of an actor's `handle`, which chooses the arm for a message.
#pragma once

#include "lowering/cpp_unit.hpp"
#include "lowering/module_context.hpp"
#include "lowering/spelling/names.hpp"

#include <string>
#include <vector>

namespace janus::lowering {

/// An arm and the member function that was generated for it.
struct LoweredArm {
    semantics::Arm* arm = nullptr;
    std::string function;
    /// The names that the pattern binds, in the function's order.
    std::vector<semantics::Local const*> parameters;
};

/// The names of the parameters of `handle`.
struct HandlerNames {
    std::string message;
    std::string acknowledgement; // empty if `handle` has no such parameter
    bool waits = false;          // `handle` returns a task
};

std::vector<cpp::Stmt> dispatch_message(ModuleContext& module, semantics::Actor const& actor,
                                        std::vector<LoweredArm> const& arms,
                                        HandlerNames const& names, LocalNames& locals);

/// Returns whether the arm may get a message that has a `Reply`.
bool matches_reply_field(semantics::Arm const& arm);

} // namespace janus::lowering
