#include "semantics/check/control/branches.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/exhaustiveness/exhaustiveness.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

void Branches::unify_branches(std::vector<Expr**> const& branches, Want want, TypeRef& type,
                              TypeRef expected)
{
    std::vector<Expr*> all;
    bool all_never = true;
    for (Expr** branch : branches) {
        all.push_back(*branch);
        all_never = all_never && resolve((*branch)->type)->kind == TypeKind::never;
    }
    if (want != Want::value || all_never) {
        type = scalar(all_never && !branches.empty() ? TypeKind::never : TypeKind::void_);
        return;
    }
    TypeRef common = expected;
    if (!common || resolve(common)->kind == TypeKind::variable) {
        common = parts_.coercions.common_type(all);
    }
    if (!common) {
        type = environment_.error_type();
        return;
    }
    for (Expr** branch : branches) {
        Expr* made = parts_.coercions.try_coerce(*branch, common);
        if (made) {
            *branch = made;
            continue;
        }
        // Point at the value, not at the whole branch.
        Expr* at = *branch;
        while (at->kind == ExprKind::block && as<Block>(*at).value) {
            at = as<Block>(*at).value;
        }
        *branch = parts_.coercions.mismatch(at, common);
    }
    type = common;
}

Expr* Branches::condition(ast::Condition const& syntax, Pattern*& made, std::vector<Stmt*>& before)
{
    made = nullptr;
    if (!syntax.pattern) {
        return parts_.operators.boolean(syntax.value);
    }
    Expr* value = parts_.borrowed.subject(syntax.value, before);
    value = value ? value : parts_.channels.check_matched(syntax.value, syntax.pattern);
    made = parts_.patterns.pattern(syntax.pattern, value->type);
    parts_.borrowed.bind(made, *value);
    return value;
}

Expr* Branches::if_(ast::If const& expression, Want want, TypeRef expected)
{
    if (!expression.otherwise && want == Want::value) {
        want = Want::nothing;
    }
    auto* made = node<If>(ExprKind::if_, expression.span, nullptr);
    body_.scopes.push();
    std::vector<Stmt*> before;
    made->condition = condition(expression.condition, made->pattern, before);
    std::size_t const tested = body_.null_tests.mark();
    Contexts::Mark const known = parts_.contexts.mark();
    auto learn = [&](bool holds) {
        if (expression.condition.pattern) {
            return;
        }
        parts_.narrowing.apply_null_tests(expression.condition.value, holds);
        parts_.contexts.learn(expression.condition.value, holds);
    };
    auto forget = [&] {
        body_.null_tests.forget(tested);
        parts_.contexts.forget(known);
    };
    learn(true);
    made->then = parts_.statements.block(*expression.then, want, expected);
    forget();
    body_.scopes.pop();
    if (expression.otherwise) {
        learn(false);
        made->otherwise = parts_.expressions.value_or_effect(
            expression.otherwise, want,
            expected ? expected : parts_.literals.known_type(made->then));
        forget();
        unify_branches({&made->then, &made->otherwise}, want, made->type, expected);
    } else {
        made->type = scalar(TypeKind::void_);
    }
    return parts_.borrowed.after(before, made);
}

/// Returns whether the arm is `cancelled => …` without a guard.
static bool takes_cancelled(ast::MatchArm const& arm)
{
    auto const* path = ast::get_if<ast::PathPattern>(arm.pattern);
    return path && !arm.guard && path->path.back().text == "cancelled";
}

Expr* Branches::match(ast::Match const& expression, Want want, TypeRef expected)
{
    auto* made = node<Match>(ExprKind::match, expression.span, nullptr);
    made->exhaustive = expression.incomplete;
    bool const on_result =
        std::any_of(expression.arms.begin(), expression.arms.end(),
                    [](ast::MatchArm const& arm) { return is_result_pattern(arm.pattern); });
    std::vector<Stmt*> before;
    made->value = parts_.borrowed.subject(expression.value, before);
    if (!made->value) {
        made->value =
            on_result ? parts_.channels.check_fallible(expression.value) : check(expression.value);
    }
    if (std::any_of(expression.arms.begin(), expression.arms.end(),
                    [](ast::MatchArm const& arm) { return is_option_pattern(arm.pattern); })) {
        made->value = parts_.narrowing.as_declared(made->value);
    }
    std::vector<MatchArm> arms;
    bool const apart = std::any_of(expression.arms.begin(), expression.arms.end(), takes_cancelled);
    for (ast::MatchArm const& syntax : expression.arms) {
        MatchArm arm;
        arm.span = syntax.span;
        body_.scopes.push();
        bool const around = std::exchange(body_.has_cancelled_arm, apart);
        arm.pattern = parts_.patterns.pattern(syntax.pattern, made->value->type);
        parts_.borrowed.bind(arm.pattern, *made->value);
        body_.has_cancelled_arm = around;
        if (syntax.guard) {
            arm.guard = parts_.statements.guard(syntax.guard);
        }
        TypeRef const hint =
            expected || arms.empty() ? expected : parts_.literals.known_type(arms.front().body);
        arm.body = parts_.statements.block(*syntax.body, want, hint);
        body_.scopes.pop();
        arms.push_back(arm);
    }
    made->arms = list(arms);
    std::vector<Expr**> branches;
    for (MatchArm& arm : made->arms) {
        branches.push_back(&arm.body);
    }
    unify_branches(branches, want, made->type, expected);
    if (arms.empty()) {
        made->type = scalar(TypeKind::void_);
    }
    return parts_.borrowed.after(before, made);
}

/// Returns whether a `match` on this type must be exhaustive even when it is used as a statement.
bool has_closed_set(TypeRef type)
{
    switch (type->kind) {
    case TypeKind::boolean:
    case TypeKind::variants:
    case TypeKind::option:
    case TypeKind::result:
        return true;
    case TypeKind::tuple:
        return std::all_of(type->arguments.begin(), type->arguments.end(), has_closed_set);
    default:
        return false;
    }
}

/// Adds the edit that appends the missing arms, each on a line of its own.
static Diagnostic with_missing_arms(Diagnostic problem, Match const& match,
                                    std::vector<ArmPattern> const& rows)
{
    std::string arms;
    for (std::string const& pattern : missing_patterns(match.value->type, rows)) {
        arms += fmt::format("\n{} => todo()", pattern);
    }
    if (match.arms.empty()) {
        Span const block{match.span.file, match.value->span.end, match.span.end};
        problem.edits = {{block, fmt::format(" do{}\nend", arms)}};
    } else {
        std::uint32_t const end = match.arms.back().span.end;
        problem.edits = {{{match.span.file, end, end}, arms}};
    }
    return problem;
}

void Branches::check_exhaustive(Match& match, Want want)
{
    if (match.value->type->kind == TypeKind::error || match.exhaustive) {
        return;
    }
    std::vector<ArmPattern> rows;
    for (MatchArm const& arm : match.arms) {
        if (has_pattern_error(*arm.pattern)) {
            return;
        }
        rows.push_back({arm.pattern, arm.guard != nullptr});
    }
    Coverage const coverage = check_coverage(match.value->type, rows);
    for (std::size_t at : coverage.unreachable) {
        Diagnostic problem{Code::S5002, match.arms[at].pattern->span, "this arm is never reached"};
        problem.severity = diagnostics::Severity::warning;
        report(problem.note("earlier arms match every value that it could match"));
    }
    match.exhaustive = coverage.exhaustive();
    if (match.exhaustive) {
        return;
    }
    std::string missing;
    for (std::string const& pattern : coverage.missing) {
        missing += fmt::format("{}`{}`", missing.empty() ? "" : ", ", pattern);
    }
    bool const guarded = !match.arms.empty() && match.arms.back().guard &&
                         match.arms.back().pattern->kind == PatternKind::wildcard;
    if (guarded || (want == Want::nothing && !has_closed_set(match.value->type))) {
        report(with_missing_arms(
            Diagnostic{Code::W0007, match.span,
                       guarded ? "the last arm has a guard, so a value may match no arm"
                               : "this `match` ignores values that match no arm"}
                .suggest("add `_ => …`"),
            match, rows));
        return;
    }
    report(with_missing_arms(
        Diagnostic{Code::S5001, match.span,
                   fmt::format("non-exhaustive match: missing {}{}",
                               match.value->type->kind == TypeKind::variants ? "variant " : "",
                               missing)}
            .suggest("add an arm for it, or `_ => …`"),
        match, rows));
}

} // namespace janus::semantics
