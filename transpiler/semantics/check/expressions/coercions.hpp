//! Implicit conversions; the complete list is language reference §3.5.
#pragma once

#include "semantics/check/body/part.hpp"

#include <vector>

namespace janus::semantics {

class Coercions : public BodyPart {
public:
    using BodyPart::BodyPart;

    bool widens(TypeRef from, TypeRef to) const;
    bool error_fits(TypeRef from, TypeRef to);
    /// A list or array that is viewed, or a slice that is copied.
    bool slices(TypeRef from, TypeRef to) const;
    /// Whether `from` turns into `to` by the coercions, without binding any variable.
    bool is_coercible(TypeRef from, TypeRef to);
    /// The whole number that was written, as a float; also at the end of a branch. Null if it is
    /// none.
    Expr* literal_as_float(Expr* literal, TypeRef numeric);
    /// The type stays open because of a mistake that was reported: no report asks for it.
    void poison(TypeRef type);
    /// Null if the expression cannot stand where `expected` is wanted.
    Expr* try_coerce(Expr* expression, TypeRef expected);
    Expr* coerce(Expr* expression, TypeRef expected);
    /// Adapts a function to the error type that `expected` declares, if it fails with fewer errors
    /// or returns nothing. Returns any other expression unchanged.
    Expr* widen_function(Expr* function, TypeRef expected);
    /// The one type all branches can become. Null if there is no branch with a value.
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

/// Returns the value. If it is a trait object made of a place, marks it as standing for that place,
/// as the argument of a `&dyn` parameter does.
Expr* as_argument(Expr* value);

} // namespace janus::semantics
