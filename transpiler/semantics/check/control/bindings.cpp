#include "semantics/check/control/statements.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/check/script_globals.hpp"
#include "semantics/declare/type_reader.hpp"
#include "semantics/program/posts.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace janus::semantics {

namespace {

/// Returns whether the pattern can fail only because of the length of a list. A `let` accepts such
/// a pattern, and panics at run time if the length differs.
bool made_of_lists(Pattern const& pattern)
{
    auto const all = [](NodeList<Pattern*> parts) {
        return std::all_of(parts.begin(), parts.end(),
                           [](Pattern const* part) { return !part || made_of_lists(*part); });
    };
    switch (pattern.kind) {
    case PatternKind::list:
        return all(as<ListPattern>(pattern).front) && all(as<ListPattern>(pattern).back);
    case PatternKind::tuple:
        return all(as<ManyPattern>(pattern).elements);
    case PatternKind::structure:
        return all(as<StructPattern>(pattern).elements);
    case PatternKind::wildcard:
        return true;
    case PatternKind::binding: {
        Pattern const* const inner = as<BindingPattern>(pattern).inner;
        return !inner || made_of_lists(*inner);
    }
    default:
        return false;
    }
}

Diagnostic nothing_to_export(Span span)
{
    return {Code::P0010, span, "a binding inside a function cannot be exported"};
}

Diagnostic nothing_to_bind(Expr const& value, Span span)
{
    Diagnostic problem{Code::S2001, span, "this expression has no value to bind"};
    Function const* called = value.kind == ExprKind::call ? as<Call>(value).function : nullptr;
    if (called && called->module) {
        problem
            .suggest(fmt::format("to return a value from `{}`, declare its result with `-> Type`",
                                 called->name))
            .at(called->span, "declared here");
    } else if (called && (called->name == "sort" || called->name == "reverse")) {
        problem.suggest(fmt::format("`{}` changes the list in place; `{}()` returns a new list",
                                    called->name, called->name == "sort" ? "sorted" : "reversed"));
    }
    return problem;
}

} // namespace

Stmt* Statements::let(ast::Let const& syntax)
{
    if (auto const shared = environment_.script_values.find(&syntax);
        shared != environment_.script_values.end()) {
        return make_script_values(environment_, shared->second);
    }
    if (syntax.visible) {
        report(nothing_to_export(syntax.span));
    }
    if (Stmt* made = parts_.places.let_reference(syntax)) {
        return made;
    }
    TypeRef const declared = syntax.type ? types().read(syntax.type) : nullptr;
    Expr* value = declared ? check_as(syntax.value, declared) : check(syntax.value);
    if (!declared && resolve(value->type)->kind == TypeKind::void_) {
        value = fail(nothing_to_bind(*value, syntax.value->span));
    }
    TypeRef const type = declared ? declared : value->type;
    auto* made = statement_node<Let>(StmtKind::let, syntax.span);
    made->value = value;
    if (ast::Name const name = ast::single_name(syntax.pattern)) {
        if (Local const* earlier = body_.scopes.find_in_innermost(name.text);
            earlier && earlier->mutable_) {
            report(Diagnostic{
                Code::S0008, name.span,
                fmt::format("`{}` is already declared as a `var` in this block", name.text)}
                       .at(earlier->span, "declared here"));
        }
        parts_.members.as_view(value);
        made->local =
            declare(name.text, name.span, declared ? declared : value->type, syntax.mutable_);
        made->local->constant = syntax.constant;
        made->local->names_grain = !declared && names_grain(*value);
        drop_if_unused(*made);
        parts_.contexts.note(*made->local, *value);
        if (may_be_size(syntax.value)) {
            environment_.local_constants.emplace(made->local, syntax.value);
        }
        return made;
    }
    made->pattern = parts_.patterns.declaration(syntax.pattern, type, syntax.mutable_);
    if (!parts_.patterns.irrefutable(*made->pattern) && !made_of_lists(*made->pattern)) {
        report(Diagnostic{Code::S5001, syntax.pattern->span, "this pattern may not match"}.suggest(
            "add `else do … end` for the other values, or use `if let` or `match`"));
    }
    return made;
}

/// Appends an `if let` whose first branch is still missing; `close_block` fills it in.
void Statements::let_else(ast::Let const& syntax, std::vector<Stmt*>& statements)
{
    environment_.choices.clear();
    if (syntax.visible) {
        report(nothing_to_export(syntax.span));
    }
    auto* made = node<If>(ExprKind::if_, syntax.span, scalar(TypeKind::void_));
    made->is_let_else = true;
    Expr* value = syntax.type ? check_as(syntax.value, types().read(syntax.type))
                              : parts_.borrowed.subject(syntax.value, statements);
    value = value ? value : parts_.channels.check_matched(syntax.value, syntax.pattern);
    made->condition = value;
    made->otherwise = block(*syntax.otherwise, Want::nothing, nullptr);
    if (resolve(made->otherwise->type)->kind != TypeKind::never) {
        report(Diagnostic{Code::S0010, syntax.otherwise->span,
                          "the `else` of a `let` must not continue with the next statement"}
                   .suggest("end it with `return`, `fail`, `break`, `continue` or `panic(…)`; for "
                            "a default value, use `??`"));
    }
    made->pattern = parts_.patterns.pattern(syntax.pattern, value->type, syntax.mutable_);
    if (ast::Name const name = ast::single_name(syntax.pattern);
        name && made->pattern->kind == PatternKind::binding && !is_error(value)) {
        TypeKind const kind = resolve(value->type)->kind;
        std::string const meant =
            fmt::format("{}({})", kind == TypeKind::option ? "Some" : "Ok", name.text);
        Diagnostic problem{Code::S5002, name.span,
                           "a name matches every value, so the `else` never runs"};
        report(kind == TypeKind::option || kind == TypeKind::result
                   ? problem.suggest(fmt::format("write `{}`", meant), meant)
                   : problem.suggest("remove the `else`"));
        as<BindingPattern>(*made->pattern).local->type = environment_.error_type();
    }
    parts_.borrowed.bind(made->pattern, *value);
    statements.push_back(parts_.steps.annotated(wrap(made), syntax));
}

Stmt* Statements::var(ast::Var const& syntax)
{
    if (auto const shared = environment_.script_values.find(&syntax);
        shared != environment_.script_values.end()) {
        return make_script_values(environment_, shared->second);
    }
    if (syntax.visible) {
        report(nothing_to_export(syntax.span));
    }
    TypeRef const declared = syntax.type ? types().read(syntax.type) : nullptr;
    auto* made = statement_node<Let>(StmtKind::let, syntax.span);
    if (syntax.value) {
        made->value = declared ? check_as(syntax.value, declared) : check(syntax.value);
    }
    if (!declared && !syntax.value) {
        report(Diagnostic{Code::S2002, syntax.span,
                          fmt::format("`{}` needs a type or a value", syntax.name.text)});
    }
    TypeRef const type = declared      ? declared
                         : made->value ? made->value->type
                                       : environment_.error_type();
    if (Local const* earlier = body_.scopes.find_in_innermost(syntax.name.text);
        earlier && !earlier->mutable_ && earlier->kind == LocalKind::variable) {
        report(Diagnostic{
            Code::S0008, syntax.name.span,
            fmt::format("`{}` is already declared as a `let` in this block", syntax.name.text)}
                   .at(earlier->span, "declared here"));
    }
    made->local = declare(syntax.name.text, syntax.name.span, type, true);
    drop_if_unused(*made);
    return made;
}

} // namespace janus::semantics
