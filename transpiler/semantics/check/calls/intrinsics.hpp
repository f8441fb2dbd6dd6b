//! Checks calls of the built-in functions that have no ordinary signature, such as `println`,
//! `assert` and `Ok`.
#pragma once

#include "semantics/check/body/part.hpp"

#include <string_view>
#include <vector>

namespace janus::semantics {

class Intrinsics : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Returns `?i64` if the value is a bare `null` or `None`, and null otherwise. It lets such a
    /// value be printed although its type cannot be inferred.
    TypeRef type_of_null(ast::Expr const* value);
    std::vector<Expr*> values(ast::List<ast::Argument> arguments);
    Expr* intrinsic_call(ast::Call const& expression, std::string_view name, TypeRef expected);
    /// Returns the type of the given kind in `expected`, looking through options and error unions,
    /// or null if there is none.
    TypeRef expected_inside(TypeRef expected, TypeKind kind) const;
    /// Returns the value if it can be converted to a string, and otherwise reports an error.
    Expr* displayed(Expr* value);
    Expr* log_call(std::string_view level, ast::Call const& expression);

private:
    Expr* wrapper_call(ast::Call const& expression, std::string_view name, TypeRef expected);
    Expr* error_wrapper(ast::Call const& expression, TypeRef result);
    Expr* minimum(Intrinsic which, ast::Call const& expression);
    Expr* grain_call(ast::Call const& expression, std::string_view name);
    Expr* command_call(ast::Call const& expression, std::string_view name);
    Expr* storage_call(ast::Call const& expression, std::string_view name);
    Expr* print_call(Intrinsic which, ast::Call const& expression);
    Expr* log_message(ast::Expr const* expression);
    Expr* assert_call(ast::Call const& expression);
};

} // namespace janus::semantics
