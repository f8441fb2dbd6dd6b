//! Checks the calls `value.f(…)`, `Type.f(…)` and `module.f(…)`.
#pragma once

#include "semantics/check/body/part.hpp"

#include <string_view>
#include <vector>

namespace janus::semantics {

class Methods : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Checks the arguments of an invalid call, except closures, to report the errors inside them.
    void check_for_errors_only(CallArguments const& arguments);
    Expr* call_method(Expr* receiver, ast::Name name, CallArguments const& arguments,
                      TypeRef expected);
    Expr* call_member(ast::Call const& expression, ast::Member const& callee, TypeRef expected,
                      std::vector<TypeRef> const& type_arguments = {});
    /// Checks `value.method[T](…)`, or `function[T](…)` of the enclosing actor. Returns null if the
    /// brackets hold a value, as in `self.handlers[0](…)`.
    Expr* call_with_type_arguments(ast::Call const& expression, ast::Index const& callee,
                                   TypeRef expected);
    /// Checks `Type.function(…)`, `Type.Case(…)` or `void.ok()`.
    Expr* call_static(TypeRef type, CallArguments const& arguments, ast::Name name,
                      TypeRef expected);
    /// Returns a member that the prelude declares for a numeric type, such as `f64.NAN` or
    /// `u8.is_ascii`, or null.
    Function* numeric_member(TypeRef type, std::string_view name) const;
    /// Returns whether the number and the names of the arguments suit one of the functions.
    bool any_takes(std::vector<Function*> const& functions, CallArguments const& arguments);

private:
    Expr* call_free_function(Expr* receiver, ast::Name name, CallArguments const& arguments,
                             TypeRef expected);
    Expr* with_expected_error(Expr* result, TypeRef expected);
    bool holds_function(TypeRef type, Field const& field);
    bool finds_method(TypeRef type, std::string_view name);
    Expr* call_one_of(std::vector<Function*> const& methods, Expr* receiver, ast::Name name,
                      CallArguments const& arguments, TypeRef expected);
    std::vector<Function*> functions_taking(TypeRef type, std::string_view name);
    std::vector<Function*> functions_taking(TypeRef type, Symbol const& symbol);
    bool is_shadowed(Function const& method, Expr* receiver, CallArguments const& arguments);
    Expr* not_dynamic(Function const& method, TypeRef type, ast::Name name);
    Expr* value_method(Expr* receiver, ast::Name name, CallArguments const& arguments);
    Expr* call_optional_member(ast::Member const& callee, CallArguments const& arguments);
    Expr* stored_keys(Actor const& grain, ast::Call const& expression, ast::Name name);
    Expr* start_declared(ActorClass const& named, ast::Call const& expression, ast::Name name);
    Expr* no_function_of_type(TypeRef type, ast::Name name);
};

} // namespace janus::semantics
