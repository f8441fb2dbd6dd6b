//! Checks that state with the memory tag `Local.Exclusive` never leaves its field.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/program.hpp"
#include "semantics/program/walk.hpp"

#include <string_view>

namespace janus::semantics {

/// Returns whether the function is a method of the runtime class `type` whose name ends with
/// `name`. For example, "send" matches both `send` and `try_send`.
bool is_runtime_method(Function const& function, std::string_view type, std::string_view name);

/// Reports S3002 wherever such state is sent, returned or copied.
void check_sent_values(Owner owner, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
