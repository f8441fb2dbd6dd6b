//! Explains errors that arise because a parameter was written without a type.
#pragma once

#include "semantics/environment/symbols.hpp"
#include "semantics/program/inference.hpp"

#include <optional>
#include <vector>

namespace janus::semantics {

/// Returns the error "`a` and `b` have no type" if any type in `used` is that of an untyped
/// parameter. Binds their inference variables to `error`, so that they are not reported again.
std::optional<diagnostics::Diagnostic> report_untyped(Inference& inference,
                                                      LocalScopes const& scopes,
                                                      std::vector<TypeRef> const& used,
                                                      TypeRef error);

} // namespace janus::semantics
