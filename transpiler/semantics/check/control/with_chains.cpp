#include "semantics/check/control/with_chains.hpp"

#include "semantics/check/body/parts.hpp"

#include <algorithm>

namespace janus::semantics {

/// The state that the steps of one chain share: the locals that record a failure and its error.
struct WithChains::WithState {
    explicit WithState(Want want_) : want(want_) {}

    Want want; // what happens to the last expression of the body
    Local* failed = nullptr;
    // Has the type `?E`; null if the `else` branch does not bind the error
    Local* failure = nullptr;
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
    auto* made = node<Block>(ExprKind::block, span, scalar(TypeKind::void_));
    made->statements = list(statements);
    return made;
}

Expr* WithChains::with_step(ast::WithChain const& syntax, std::size_t at, WithState& state)
{
    if (at == syntax.steps.size()) {
        Expr* body = parts_.statements.block(*syntax.body, state.want, nullptr);
        state.body_leaves = resolve(body->type)->kind == TypeKind::never;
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
        auto* whole = pattern_node<ManyPattern>(result ? PatternKind::ok : PatternKind::some, span,
                                                made->value->type);
        whole->elements = list(std::vector<Pattern*>{wanted});
        success = whole;
    }
    add(success, with_step(syntax, at + 1, state));
    if (result) {
        auto* caught = pattern_node<ManyPattern>(PatternKind::error, span, made->value->type);
        auto* named = pattern_node<BindingPattern>(PatternKind::binding, span, type->arguments[1]);
        named->local = environment_.make_local("", span, type->arguments[1]);
        body_.locals.push_back(named->local);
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
        Local* local = environment_.make_local("", span, type);
        local->mutable_ = local->assigned = true;
        body_.locals.push_back(local);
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
    bool const errors =
        std::any_of(state.failures.begin(), state.failures.end(),
                    [](WithState::Written const& one) { return one.error != nullptr; });
    if (syntax.error && !errors) {
        report(Diagnostic{Code::S2001, syntax.error.span,
                          "no step of this `with` can fail with an error"});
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
                parts_.patterns.bind(syntax.error, error, syntax.error.span, false)});
            handled->pattern = some;
        }
        handled->then = parts_.statements.block(*syntax.otherwise, want, nullptr);
        body_.scopes.pop();
        statements.push_back(wrap(handled));
        leaves = state.body_leaves && resolve(handled->then->type)->kind == TypeKind::never;
    }
    if (leaves) { // the C++ compiler cannot see that both branches diverge
        Function* nowhere = environment_.prelude.functions.at("unreachable").front();
        statements.push_back(wrap(call_builtin(*nowhere, {}, scalar(TypeKind::never), span)));
    }
    auto* made =
        node<Block>(ExprKind::block, span, scalar(leaves ? TypeKind::never : TypeKind::void_));
    made->statements = list(statements);
    return wrap(made);
}

} // namespace janus::semantics
