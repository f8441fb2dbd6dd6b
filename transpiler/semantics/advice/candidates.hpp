//! Finds what a programmer may have meant. For a name that is not declared, "did you mean" offers
//! only the names that suit the position, such as functions for a call and traits for a bound.
#pragma once

#include "semantics/environment/environment.hpp"

#include <functional>
#include <string_view>
#include <vector>

namespace janus::semantics {

using Names = std::vector<std::string_view>;

/// Returns the names of fields, cases, parameters or functions, which may be held by pointer.
template <class Items> Names item_names(Items const& items)
{
    using Item = std::remove_pointer_t<typename Items::value_type>;
    Names names;
    for (auto const& item : items) {
        names.push_back(std::invoke(&Item::name, item));
    }
    return names;
}

/// Returns the names that are visible in the scope and whose symbol passes the test.
template <class Test> Names names_where(ModuleScope const& scope, Test const& test)
{
    Names names;
    scope.collect_names(names);
    std::erase_if(names, [&](std::string_view name) {
        return name.find('.') != std::string_view::npos || !test(scope.find(name));
    });
    return names;
}

/// Returns whether to search for a name like the undefined one that `problem` reports. A search
/// looks at every name in scope, so it is made only for the first undefined names of a file, which
/// are the only ones shown.
bool deserves_suggestion(Environment& environment, Diagnostic const& problem);

/// Returns the help text for a type of another language that Janus writes without a name, such as
/// `Vec`, or an empty string.
std::string_view advice_for_type(std::string_view name);

/// Returns whether the name begins with a capital letter, as the names of types and cases do.
bool begins_like_type(std::string_view name);

/// Returns the names of functions, and other words that are written like a call.
Names callable_names(ModuleScope const& scope);

/// Returns whether the name is among `callable_names`, which include intrinsics without a symbol.
bool is_callable_name(ModuleScope const& scope, std::string_view name);

/// Returns the names of values. Types are included only if `wanted` begins with a capital letter.
Names value_names(ModuleScope const& scope, std::string_view wanted);

/// Returns the units that can follow a number, as in `2.seconds`.
Names time_units(Environment const& environment);

/// Returns the names of the fields and methods of a value of this type.
Names member_names(Environment& environment, TypeRef type);

/// Reports that a bound, or the trait position of an `impl`, does not name a trait. The message is
/// `problem` unless the name is undefined.
void report_no_trait(Environment& environment, ModuleScope const& scope, ast::Type const& written,
                     std::string_view problem);

// -- misspelt cases
// Detects patterns that bind a new variable, and so match every value, where the programmer
// probably meant a case or a constant.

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
