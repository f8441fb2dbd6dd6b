//! Name lookup: resolves a name or a qualified path.
#pragma once

#include "semantics/check/body/part.hpp"

#include <string_view>
#include <vector>

namespace janus::semantics {

class Lookup : public BodyPart {
public:
    using BodyPart::BodyPart;

    Expr* name(ast::NameExpr const& expression, TypeRef expected);
    Expr* named_local(Local* local, Span span);
    Expr* symbol_value(Symbol const& symbol, ast::Name name, TypeRef expected);
    /// Returns the symbol that a path names, or an empty symbol if a local shadows its first name.
    /// `following` is the name after the next dot, if any.
    Symbol path_symbol(ast::Expr const* expression, std::string_view following = {});
    /// Returns the symbol's type with fresh variables as its type arguments, as for the `Set` in
    /// `Set.new()`. They are inferred from the context.
    TypeRef with_open_arguments(Symbol const& symbol, Span span);
    /// Returns the type that a path such as `Color`, `Map[String, i64]` or `shapes.Circle` names,
    /// or null.
    TypeRef path_type(ast::Expr const* expression);
    /// Reports an undefined name. `syntax` is its call, if the only argument is a number.
    Expr* undefined(ast::Name name, Role role, ast::Call const* syntax = nullptr);
    /// Reports a call `module.name(…)` of a function that the module does not have.
    Expr* no_function_of_module(ModuleScope const& module, ast::Name name);
    /// Reports a use `module.name` of a name that the module does not have.
    Expr* no_value_of_module(ModuleScope const& module, ast::Name name);

private:
    std::vector<std::string_view> names_here(bool call);
    void suggest_name(Diagnostic& problem, ast::Name name, Role role);
};

} // namespace janus::semantics
