//! Lowers what a grain declares for its clients: `@expose` and `on_authorize`.
#pragma once

#include "lowering/cpp_unit.hpp"
#include "lowering/module_context.hpp"

namespace janus::lowering {

/// Returns nothing for a grain that exposes no case.
std::optional<cpp::Api> lower_api(ModuleContext const& module, semantics::Actor const& grain);

/// Lowers `on_authorize`. The C++ function has both parameters, even if the hook names fewer.
cpp::Function lower_authorization(ModuleContext& module, semantics::Actor& grain,
                                  semantics::Hook& hook);

} // namespace janus::lowering
