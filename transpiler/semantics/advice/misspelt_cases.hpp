//! Detects patterns that bind a new variable, and so match every value, where the programmer
//! probably meant a case or a constant.
#pragma once

#include "semantics/advice/candidates.hpp"

namespace janus::semantics {

/// Returns the names of the cases that a pattern for this type can match.
Names case_names(TypeRef type);

/// Returns whether the name begins with a capital letter and resembles a case of the type.
bool is_misspelt_case(std::string_view name, TypeRef scrutinee);

/// A variable that a pattern binds, with the names that were visible there.
struct PatternVariable {
    Local const* local = nullptr;
    Local const* hidden = nullptr; // an outer local of the same name, if there is one
    ModuleScope const* scope = nullptr;
};

/// Reports W0013 if nothing uses the variable and its name suggests that a comparison was meant:
/// it hides another value, resembles a case, or starts with a capital letter. Types must be final.
void warn_of_mistaken_variable(Environment& environment, PatternVariable const& variable);

} // namespace janus::semantics
