//! Checks a call by dispatching on its callee: a function, a value, a type, a case or an actor.
#pragma once

#include "semantics/check/body/part.hpp"

#include <vector>

namespace janus::semantics {

class Calls : public BodyPart {
public:
    using BodyPart::BodyPart;

    Expr* call(ast::Call const& expression, TypeRef expected);
    /// Returns the overloads of `f` in `f[T](…)` or `conv.to[T](…)`, or null if the brackets index
    /// a value.
    std::vector<Function*> const* generic_functions(ast::Expr const* callee);
    /// Checks a call whose callee is a type, such as `UserId("ann")` or `Id[User](7)`.
    Expr* call_type(ast::Call const& expression, ast::Name name, TypeRef type, TypeRef expected);
    /// Checks the arguments of an invalid call, only to report the errors inside them.
    void check_each(ast::List<ast::Argument> arguments);
    Expr* call_value(Expr* callee, CallArguments const& arguments);
    Expr* pipe(ast::Pipe const& expression, TypeRef expected);

private:
    Expr* call_by_kind(ast::Call const& expression, TypeRef expected);
    Expr* call_name(ast::Call const& expression, ast::Name name, TypeRef expected);
    Expr* method_as_function(ast::Call const& expression, ast::Name name, TypeRef expected);
};

} // namespace janus::semantics
