#include "semantics/check/control/statements.hpp"

#include "semantics/advice/operand_help.hpp"
#include "semantics/check/body/parts.hpp"

#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

Stmt* Statements::while_(ast::While const& syntax)
{
    auto* made = statement_node<While>(StmtKind::while_, syntax.span);
    body_.scopes.push();
    body_.null_tests.enter_loop(*syntax.body);
    std::size_t const tested = body_.null_tests.mark();
    if (syntax.condition.value) {
        made->condition = parts_.branches.condition(syntax.condition, made->pattern);
    }
    if (syntax.condition.value && !syntax.condition.pattern) {
        parts_.narrowing.apply_null_tests(syntax.condition.value, true);
    }
    body_.frame_here().loops.push_back({syntax.label.text, made});
    made->body = block(*syntax.body, Want::nothing, nullptr);
    body_.frame_here().loops.pop_back();
    body_.null_tests.forget(tested);
    body_.scopes.pop();
    return made;
}

/// Returns the type of the elements that a loop over the value yields. A map yields pairs.
TypeRef Statements::iterated(Expr*& iterable, std::size_t)
{
    TypeRef const type = resolve(iterable->type);
    if (TypeRef const element = element_type(environment_, type)) {
        return element;
    }
    if (type->kind == TypeKind::structure && type->structure == environment_.builtins.channel) {
        return type->arguments[0];
    }
    if (type->kind == TypeKind::error) {
        return type;
    }
    Diagnostic problem{Code::S0005, iterable->span,
                       fmt::format("{} cannot be iterated over", show(type))};
    if (is_integer(type) || type->kind == TypeKind::variable) {
        problem.suggest("count with a range: `0..<n`").enclose(iterable->span, "0..<", "");
    } else if (type == environment_.string()) {
        problem.suggest("iterate over its `chars()` or `bytes()`")
            .enclose(iterable->span, "", ".chars()", "iterate over its `chars()`");
    } else {
        problem.suggest(unwrap_help(type));
        parts_.jumps.offer_propagation(problem, *iterable);
    }
    report(std::move(problem));
    return environment_.error_type();
}

Stmt* Statements::for_(ast::For const& syntax)
{
    auto* made = statement_node<For>(StmtKind::for_, syntax.span);
    made->iterable = check(syntax.iterable);
    TypeRef const element = iterated(made->iterable, syntax.patterns.size());
    body_.scopes.push();
    if (syntax.patterns.size() == 1) {
        made->pattern = parts_.patterns.declaration(syntax.patterns[0], element);
    } else if (syntax.patterns.empty()) {
        made->pattern = parts_.patterns.wildcard(syntax.span, element);
    } else {
        ast::ManyPattern several;
        several.kind = ast::PatternKind::tuple;
        several.span = syntax.patterns[0]->span;
        several.elements = syntax.patterns;
        made->pattern = parts_.patterns.declaration(&several, element);
    }
    if (!parts_.patterns.irrefutable(*made->pattern)) {
        report(Diagnostic{Code::S5001, made->pattern->span,
                          "the pattern of a loop must match every element"});
    }
    body_.frame_here().loops.push_back({syntax.label.text, made});
    body_.null_tests.enter_loop(*syntax.body);
    made->body = block(*syntax.body, Want::nothing, nullptr);
    body_.frame_here().loops.pop_back();
    body_.scopes.pop();
    return made;
}

} // namespace janus::semantics
