//! Looks into expressions: the variables that places such as `p.items[2].x` are parts of, and the
//! functions and arguments of calls. These functions are pure.
#pragma once

#include "semantics/program/program.hpp"

namespace janus::semantics {

// -- places

/// Returns the place that this one is a part of, or null if it is a root.
Expr const* around(Expr const& place);
/// Returns the root of a place, which an assignment to the place changes: `p` for `p.items[2].x`.
Expr const& changed_root(Expr const& place);

/// Returns whether the place is in the content of an option, and so is destroyed when the option
/// becomes null. An option that a `&mut` pattern has looked into does not count.
bool is_inside_option(Expr const& place);
/// Returns the local that an assignment to the place changes, or null if the root is not a local.
Local* changed_local(Expr const& place);

/// Returns the value that this one is a field, an element or the content of, or null. Unlike
/// `around` it does not look through slices and conversions, whose results are not places.
Expr const* whole_of(Expr const& part);
/// Returns the variable that a place belongs to, as a `LocalRef` or `GlobalRef`. For an expression
/// that is not a place, returns the temporary value that it is a part of.
Expr const& variable_of(Expr const& place);
/// Returns what a newly made slice, or a `&dyn` argument, refers to. Null for other expressions.
Expr const* viewed_by(Expr const& view);

/// The advice for a change of a local that has `Local::copied_from`.
inline constexpr std::string_view help_for_copied_part =
    "to change the original, write `&mut` before the value that the name is taken from";

// -- calls and function values

/// Returns the operand inside all the conversions around it. `Node` is `Expr` or `Expr const`.
template <class Node> Node* without_conversions(Node* value)
{
    while (value->kind == ExprKind::convert) {
        value = as<Convert>(*value).operand;
    }
    return value;
}

/// Returns whether the node creates a function value: it is a closure, or the name of a function.
inline bool is_function_literal(Expr const& node)
{
    return node.kind == ExprKind::closure || node.kind == ExprKind::function_reference;
}

/// Returns the arguments of a call of a function or function value; none for other expressions.
std::span<Expr* const> arguments_of(Expr const& call);
/// Returns the `&mut` arguments of a call, and its receiver if the call changes it. A receiver that
/// is a slice or a trait object stays as it is.
std::vector<Expr*> changed_arguments(Expr const& call);
/// Returns the function that the expression always evaluates to, or null if it is not known.
Function const* named_function(Expr const& value);
/// Returns the function that a `Call` calls, and `named_function` for any other node.
Function const* called_or_named_function(Expr const& node);
/// Returns whether the parameter is declared as a function.
bool takes_callback(Function const& function, std::size_t parameter);
/// Returns whether any parameter is declared as a function.
bool takes_callbacks(Function const& function);

} // namespace janus::semantics
