//! The specialisations of `janus::Impl`, through which generic code finds the methods of a trait
//! wherever their impl is declared. Used by one thread.
#pragma once

#include "lowering/cpp_unit.hpp"
#include "lowering/module_context.hpp"

namespace janus::lowering {

/// Lowers an impl of a trait of the program.
cpp::Impl lower_impl(ModuleContext& module, semantics::Impl const& impl);

/// Lowers the implicit impl of `trait` for every `&dyn` of it or of one of its subtraits.
cpp::Impl lower_impl_of_dyn(ModuleContext& module, semantics::Trait const& trait);

} // namespace janus::lowering
