//! Names the member functions for the arms of a `receive`. runtime-lib/gdb/lines.py maps these
//! names back to the cases.
#pragma once

#include "lowering/module_context.hpp"

namespace janus::lowering {

/// Returns a name for each arm, such as `on_Pay` or `on_Pay_or_Deposit`. If a later arm would have
/// the same name, the condition is added: `on_Pay_when_amount_above_balance`. The caller must still
/// make the names unique.
std::vector<std::string> arm_names(ModuleContext const& module, semantics::Actor const& actor);

} // namespace janus::lowering
