// Checks what is special about foreign functions: their stand-ins, and what a graft refuses.
#include "semantics/check/calls/function_calls.hpp"

#include "semantics/check/body/parts.hpp"

#include <fmt/format.h>

namespace janus::semantics {

Expr* FunctionCalls::refuse_graft(Function const& function, Span span)
{
    if (!is_zig_function(function)) {
        return nullptr;
    }
    auto const& refusals = function.module->graft->refusals;
    auto const found = refusals.find(function.name);
    if (found == refusals.end()) {
        return nullptr;
    }
    return fail(Diagnostic{
        Code::S4011, span,
        fmt::format("`{}` of {} cannot be used from Janus", function.name, function.module->path)}
                    .note(found->second)
                    .suggest("call a `pub fn` whose types `janusc explain S4011` lists; write one "
                             "in Zig as a wrapper if necessary"));
}

Expr* FunctionCalls::replaced_function(ast::Expr const* written, TypeRef type)
{
    Expr* value = check(written, type);
    Function* const function =
        value->kind == ExprKind::function_reference ? as<FunctionRef>(*value).function : nullptr;
    Symbol const symbol = parts_.lookup.path_symbol(written);
    bool const is_ambiguous = symbol.kind == SymbolKind::functions &&
                              symbol.functions->size() > 1 &&
                              resolve(type)->kind != TypeKind::function;
    if (!is_error(value) && (!function || !function->foreign)) {
        value = fail(Diagnostic{Code::S2001, written->span, "this cannot have a stand-in"}.suggest(
            "name an `extern func`, or a function of a graft"));
    } else if (function && function->result->kind == TypeKind::never) {
        value = fail(Diagnostic{Code::S2001, written->span,
                                "a function that never returns cannot have a stand-in"}
                         .suggest("declare it without `-> never`"));
    } else if (function && is_ambiguous) {
        value = fail(Diagnostic{Code::S2001, written->span,
                                fmt::format("`{}` is overloaded", function->name)}
                         .suggest("choose one by its type: `stand_in[fn(i64) -> i64](…)`"));
    } else if (function) {
        function->foreign->has_stand_in = true;
        auto const parts = value->type->arguments;
        value->type = environment_.types.composite(TypeKind::function, {parts.begin(), parts.end()},
                                                   function->blocking || function->suspends);
        return inference_.unify(type, value->type) ? value : parts_.coercions.mismatch(value, type);
    }
    inference_.poison(type, environment_.error_type());
    return value;
}

} // namespace janus::semantics
