//! Implicit conversions. docs/reference/language/types.md lists them.
#pragma once

#include "semantics/check/body/part.hpp"

#include <vector>

namespace janus::semantics {

class Coercions : public BodyPart {
public:
    using BodyPart::BodyPart;

    bool widens(TypeRef from, TypeRef to) const;
    bool error_fits(TypeRef from, TypeRef to);
    /// Returns whether the conversion views a list or an array as a slice, or copies a slice to a
    /// list.
    bool slices(TypeRef from, TypeRef to) const;
    /// Returns whether `from` converts implicitly to `to`. It binds no type variable.
    bool is_coercible(TypeRef from, TypeRef to);
    /// Converts an integer literal, or a block that ends with one, to the float type `numeric`.
    /// Returns null for other expressions.
    Expr* literal_as_float(Expr* literal, TypeRef numeric);
    /// Suppresses follow-up errors about a type that a reported error left unresolved.
    void poison(TypeRef type);
    /// Converts the expression to `expected`. Returns null if there is no implicit conversion.
    Expr* try_coerce(Expr* expression, TypeRef expected);
    Expr* coerce(Expr* expression, TypeRef expected);
    /// Adapts a function to the error type that `expected` declares, if it fails with fewer errors
    /// or returns nothing. Returns any other expression unchanged.
    Expr* widen_function(Expr* function, TypeRef expected);
    /// Returns the type that all branches convert to, or null if no branch has a value.
    TypeRef common_type(std::vector<Expr*> const& branches);
    Expr* mismatch(Expr* expression, TypeRef expected);
    /// Converts the value to the trait object `type`, or reports that it lacks the trait.
    Expr* dynamic(Expr* value, TypeRef type);
    /// Checks `&x` or `&mut x` where the trait object `type` is wanted.
    Expr* dynamic_reference(ast::Unary const& expression, TypeRef type);

private:
    bool is_open_closure_result(TypeRef option);
    Expr* coerce_handle(Expr* expression, TypeRef from, TypeRef to);
    Expr* with_result(Expr* function, TypeRef result);
};

/// Returns the value. If it converts a place to a trait object, it is marked as borrowing that
/// place instead of copying it, as the argument of a `&dyn` parameter does.
Expr* as_argument(Expr* value);

} // namespace janus::semantics
