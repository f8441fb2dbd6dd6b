//! Lowers supervisors to classes that list their children.
#pragma once

#include "lowering/cpp_unit.hpp"
#include "lowering/module_context.hpp"

namespace janus::lowering {

cpp::Supervisor lower_supervisor(ModuleContext& module, semantics::Supervisor& supervisor);

} // namespace janus::lowering
