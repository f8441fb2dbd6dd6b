// Checks `if`, `match` and `with`.

#include "semantics/check/control/control.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/exhaustiveness/exhaustiveness.hpp"

namespace janus::semantics {

// -- `if` and `match`

void Branches::unify_branches(std::vector<Expr**> const& branches, Want want, TypeRef& type,
                              TypeRef expected)
{
    std::vector<Expr*> all;
    bool all_never = true;
    for (Expr** branch : branches) {
        all.push_back(*branch);
        all_never = all_never && is_never(*branch);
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
    learn(/*holds=*/true);
    made->then = parts_.statements.block(*expression.then, want, expected);
    forget();
    body_.scopes.pop();
    if (expression.otherwise) {
        learn(/*holds=*/false);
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
    bool const on_result = std::ranges::any_of(
        expression.arms, [](ast::MatchArm const& arm) { return is_result_pattern(arm.pattern); });
    std::vector<Stmt*> before;
    made->value = parts_.borrowed.subject(expression.value, before);
    if (!made->value) {
        made->value =
            on_result ? parts_.channels.check_fallible(expression.value) : check(expression.value);
    }
    if (std::ranges::any_of(expression.arms, [](ast::MatchArm const& arm) {
            return is_option_pattern(arm.pattern);
        })) {
        made->value = parts_.narrowing.as_declared(made->value);
    }
    std::vector<MatchArm> arms;
    bool const has_cancelled_arm = std::ranges::any_of(expression.arms, takes_cancelled);
    for (ast::MatchArm const& syntax : expression.arms) {
        MatchArm arm;
        arm.span = syntax.span;
        body_.scopes.push();
        bool const around = std::exchange(body_.has_cancelled_arm, has_cancelled_arm);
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
static bool has_closed_set(TypeRef type)
{
    switch (type->kind) {
    case TypeKind::boolean:
    case TypeKind::variants:
    case TypeKind::option:
    case TypeKind::result:
        return true;
    case TypeKind::tuple:
        return std::ranges::all_of(type->arguments, has_closed_set);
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
        arms += fmt::format("\n| {} => todo()", pattern);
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
        auto problem =
            diagnostic(Code::S5002, match.arms[at].pattern->span, "this arm is never reached");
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
                .suggest("add `| _ => …`"),
            match, rows));
        return;
    }
    report(with_missing_arms(
        diagnostic(Code::S5001, match.span, "non-exhaustive match: missing {}{}",
                   match.value->type->kind == TypeKind::variants ? "variant " : "", missing)
            .suggest("add an arm for it, or `| _ => …`"),
        match, rows));
}

// -- `with`

/// The state that the steps of one chain share: the locals that record a failure and its error.
struct WithChains::WithState {
    explicit WithState(Want want_) : want(want_) {}

    Want want; // what happens to the last expression of the body
    Local* failed = nullptr;
    Local* failure = nullptr; // a `?E`, or null if the `else` branch does not bind the error
    struct Written {
        Assign* assign = nullptr;
        Local* error = nullptr; // null if the step failed because its pattern did not match
    };
    std::vector<Written> failures;
    bool body_leaves = false;
};

/// Makes the block that records a failure: `failure = error` if the `else` branch binds the error,
/// and otherwise `failed = true`.
Expr* WithChains::with_failure(WithState& state, Local* error, Span span)
{
    std::vector<Stmt*> statements;
    if (state.failed) {
        auto* flag = statement_node<Assign>(StmtKind::assign, span);
        flag->target = local_ref(state.failed, span);
        auto* value = node<Integer>(ExprKind::boolean, span, scalar(TypeKind::boolean));
        value->low = 1;
        flag->value = value;
        statements.push_back(flag);
    }
    if (state.failure) {
        auto* kept = statement_node<Assign>(StmtKind::assign, span);
        kept->target = local_ref(state.failure, span);
        statements.push_back(kept);
        state.failures.push_back({kept, error});
    }
    return block_node(span, scalar(TypeKind::void_), statements);
}

/// Turns the step `at` into a `match`. Its first arm continues with the remaining steps, and the
/// other arms handle an error, a null or a value that the pattern rejects.
Expr* WithChains::with_step(ast::WithChain const& syntax, std::size_t at, WithState& state)
{
    if (at == syntax.steps.size()) {
        Expr* body = parts_.statements.block(*syntax.body, state.want, nullptr);
        state.body_leaves = is_never(body);
        return body;
    }
    ast::WithStep const& step = syntax.steps[at];
    Span const span = step.value->span;
    auto* made = node<Match>(ExprKind::match, span, scalar(TypeKind::void_));
    made->value = parts_.channels.check_fallible(step.value);
    TypeRef const type = resolve(made->value->type);
    bool const result = type->kind == TypeKind::result;
    bool const option = type->kind == TypeKind::option;
    if (result && !syntax.otherwise) {
        environment_.body->found.dropped.push_back({made->value, DroppedValue::Place::with_step});
    }
    TypeRef const inner = result || option ? type->arguments[0] : made->value->type;
    Pattern* wanted = step.pattern ? parts_.patterns.pattern(step.pattern, inner)
                                   : parts_.patterns.wildcard(span, inner);
    bool const certain = parts_.patterns.irrefutable(*wanted);
    std::vector<MatchArm> arms;
    auto add = [&](Pattern* taken, Expr* body) {
        MatchArm arm;
        arm.span = span;
        arm.pattern = taken;
        arm.body = body;
        arms.push_back(arm);
    };
    Pattern* success = wanted;
    if (result || option) {
        success = pattern_around(result ? PatternKind::ok : PatternKind::some, span,
                                 made->value->type, wanted);
    }
    add(success, with_step(syntax, at + 1, state));
    if (result) {
        auto* caught = pattern_node<ManyPattern>(PatternKind::error, span, made->value->type);
        auto* named = pattern_node<BindingPattern>(PatternKind::binding, span, type->arguments[1]);
        named->local = hidden_local(span, type->arguments[1]);
        caught->elements = list(std::vector<Pattern*>{named});
        add(caught, with_failure(state, named->local, span));
    }
    if (option || !certain) {
        add(parts_.patterns.wildcard(span, made->value->type), with_failure(state, nullptr, span));
    }
    made->arms = list(arms);
    return made;
}

/// Infers the type of the error that the `else` branch binds, from the steps that can fail. A step
/// whose pattern does not match fails with `NoMatch`.
void WithChains::infer_failure_type(WithState& state, Span span)
{
    TypeRef error = nullptr;
    for (WithState::Written const& one : state.failures) {
        TypeRef const type = one.error ? resolve(one.error->type) : environment_.open_error();
        error = !error || type == error ? type : environment_.open_error();
    }
    if (!error) {
        return;
    }
    inference_.unify(state.failure->type, environment_.option(error));
    for (WithState::Written const& one : state.failures) {
        one.assign->value =
            coerce(one.error ? local_ref(one.error, span)
                             : parts_.library_calls.open_error({"NoMatch", span}, {}, span),
                   state.failure->type);
    }
}

Stmt* WithChains::with_chain(ast::WithChain const& syntax, Want want)
{
    Span const span = syntax.span;
    body_.scopes.push();
    WithState state{want};
    auto make = [&](TypeRef type) {
        Local* local = hidden_local(span, type);
        local->mutable_ = local->assigned = true;
        return local;
    };
    std::vector<Stmt*> statements;
    // If the error is bound, its local already shows whether a step failed, so no flag is needed.
    if (syntax.otherwise && !syntax.error) {
        auto* flag = statement_node<Let>(StmtKind::let, span);
        flag->local = state.failed = make(scalar(TypeKind::boolean));
        flag->value = node<Integer>(ExprKind::boolean, span, scalar(TypeKind::boolean));
        statements.push_back(flag);
    }
    if (syntax.error) {
        auto* kept = statement_node<Let>(StmtKind::let, span);
        kept->local = state.failure = make(environment_.option(any(syntax.error.span)));
        kept->value = node<Expr>(ExprKind::none, span, state.failure->type);
        statements.push_back(kept);
    }
    statements.push_back(wrap(with_step(syntax, 0, state)));
    body_.scopes.pop();
    bool const errors = std::ranges::any_of(
        state.failures, [](WithState::Written const& one) { return one.error != nullptr; });
    if (syntax.error && !errors) {
        report(Code::S2001, syntax.error.span, "no step of this `with` can fail with an error");
        inference_.unify(state.failure->type, environment_.option(environment_.open_error()));
    }
    infer_failure_type(state, span);
    bool leaves = false;
    if (syntax.otherwise) {
        auto* handled = node<If>(ExprKind::if_, syntax.otherwise->span, scalar(TypeKind::void_));
        body_.scopes.push();
        handled->condition = local_ref(state.failure ? state.failure : state.failed, span);
        if (state.failure) {
            auto* some = pattern_node<ManyPattern>(PatternKind::some, syntax.error.span,
                                                   state.failure->type);
            TypeRef const error = resolve(state.failure->type)->arguments[0];
            some->elements = list(std::vector<Pattern*>{
                parts_.patterns.bind(syntax.error, error, syntax.error.span, /*mutable_=*/false)});
            handled->pattern = some;
        }
        handled->then = parts_.statements.block(*syntax.otherwise, want, nullptr);
        body_.scopes.pop();
        statements.push_back(wrap(handled));
        leaves = state.body_leaves && is_never(handled->then);
    }
    if (leaves) { // the C++ compiler cannot see that both branches diverge

        statements.push_back(
            wrap(call_builtin(prelude_function("unreachable"), {}, scalar(TypeKind::never), span)));
    }
    return wrap(block_node(span, scalar(leaves ? TypeKind::never : TypeKind::void_), statements));
}

} // namespace janus::semantics
