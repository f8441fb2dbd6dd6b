//! Lowers a trait to the abstract class behind `&dyn Trait`. The class has a virtual function for
//! each method that can be called dynamically.
#pragma once

#include "lowering/cpp_unit.hpp"
#include "lowering/module_context.hpp"

namespace janus::lowering {

cpp::DataType lower_trait(ModuleContext& module, semantics::Trait const& trait);

} // namespace janus::lowering
