//! A pattern's new name takes every value. One that is nearly the name of a case was meant to be
//! it, or a constant.
#pragma once

#include "semantics/advice/candidates.hpp"

namespace janus::semantics {

/// The cases a pattern for the type can name.
Names case_names(TypeRef type);

/// Whether the name begins like a case and nearly is one of the type's.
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
