//! Writes the patterns of the arms that a `match` or a `receive` lacks, so that an editor can
//! insert them. Pure; patterns must carry their final types.
#pragma once

#include "semantics/exhaustiveness/exhaustiveness.hpp"

namespace janus::semantics {

/// Returns the unqualified pattern that matches a whole case and binds its fields.
std::string whole_case_pattern(Case const& case_);

/// Returns patterns that cover every value which the arms do not.
std::vector<std::string> missing_patterns(TypeRef scrutinee, std::vector<ArmPattern> const& arms);

} // namespace janus::semantics
