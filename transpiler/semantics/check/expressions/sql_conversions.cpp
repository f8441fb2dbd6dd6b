#include "semantics/check/expressions/sql_conversions.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/program/value_parts.hpp"

#include <algorithm>

namespace janus::semantics {

namespace {

/// Returns whether the string is a literal, or joins literals and module-level names for them.
/// `entered` holds the enclosing names, because a cycle of initialisers is reported only later.
bool is_literal_text(Expr const& text, std::vector<Global const*> entered = {})
{
    if (text.kind == ExprKind::global) {
        Global const* const global = as<GlobalRef>(text).global;
        entered.push_back(global);
        return !global->mutable_ && global->initial && std::ranges::count(entered, global) == 1 &&
               is_literal_text(*global->initial, entered);
    }
    if (text.kind == ExprKind::binary) {
        auto const& joined = as<Binary>(text);
        return is_literal_text(*joined.left, entered) && is_literal_text(*joined.right, entered);
    }
    if (text.kind == ExprKind::block) {
        return as<Block>(text).value && is_literal_text(*as<Block>(text).value, entered);
    }
    return text.kind == ExprKind::string;
}

} // namespace

Expr* SqlConversions::call_prelude(std::string_view function, Expr* argument, TypeRef result)
{
    return call_builtin(*environment_.prelude.functions.find(function)->second.front(), {argument},
                        result, argument->span);
}

Expr* SqlConversions::try_convert(Expr* expression, TypeRef to)
{
    TypeRef const from = resolve(expression->type);
    if (is_library_type(to, {"SqlText"}) && from == environment_.string()) {
        if (is_literal_text(*expression)) {
            return call_prelude("sql.text", expression, to);
        }
        bool const is_interpolated = expression->kind == ExprKind::interpolation;
        return fail(
            Diagnostic{Code::S2035, expression->span,
                       is_interpolated ? "an interpolated string cannot be the text of SQL"
                                       : "a computed string cannot be the text of SQL"}
                .note("input that becomes part of the text could change the statement")
                .suggest(expression->kind == ExprKind::local
                             ? "if the variable holds a literal, give it the type `sql.Text`"
                             : "write `$1` in a literal, and pass the value in the list after it"));
    }
    if (!is_library_type(to, {"SqlValue"}) || inference_.is_variable(from, VariableKind::any)) {
        return nullptr;
    }
    if (expression->kind == ExprKind::none) { // Nothing else would give `null` a type.
        inference_.unify(from, environment_.option(to));
    }
    auto& call = as<Call>(*call_prelude("sql.value", expression, to));
    call.type_arguments = list(std::vector{from});
    body_.type_lists.push_back(call.type_arguments);
    return &call;
}

} // namespace janus::semantics
