#include "semantics/check/messages/steps.hpp"

#include <fmt/format.h>

#include "semantics/check/body/parts.hpp"
#include "semantics/declare/actor_annotations.hpp"
#include "semantics/program/value_parts.hpp"

namespace janus::semantics {

Expr* Steps::ask(ast::Call const& expression)
{
    Function& function = *environment_.prelude.functions.at("step.ask").front();
    CallArguments const arguments{nullptr, expression.arguments, expression.span};
    record_callee(environment_, function, arguments);
    note_use(environment_, function);
    std::vector<ast::Argument const*> placed;
    if (!parts_.function_calls.place_arguments(function, arguments, placed)) {
        return fail(
            Diagnostic{Code::S2001, expression.span,
                       "`step.ask` takes a name, a grain and a message"}
                .note("the call happens exactly once, so it has no timeout and no key")
                .suggest("write `step.ask(\"reserve\", Stock(item), .Reserve { count: 1 })`"));
    }
    Expr* const name = check_as(placed[0]->value, environment_.string());
    Expr* const target = check(placed[1]->value);
    if (is_error(target)) {
        return target;
    }
    TypeRef const type = resolve(target->type);
    Expr* const grain =
        is_library_type(type, {"ActorRef", "GrainRef"})
            ? parts_.coercions.try_coerce(target, environment_.grain_ref(type->arguments[0]))
            : nullptr;
    if (!grain) {
        return fail(
            Diagnostic{Code::S2001, target->span,
                       fmt::format("`step.ask` needs a grain, found {}", show(type))}
                .suggest(
                    "name the grain or pass a `GrainRef`; ask a plain actor inside `step.run`"));
    }
    ast::Argument message = *placed[2];
    message.name = {};
    Expr* const asked = parts_.messages.ask(grain, {nullptr, {&message, 1}, expression.span});
    if (is_error(asked)) {
        return asked;
    }
    auto& post = as<IntrinsicCall>(*asked);
    TypeRef const reply = std::exchange(post.type, scalar(TypeKind::void_))->arguments[0];
    post.intrinsic = Intrinsic::post;
    post.text = "step";
    post.arguments = post.arguments.first(2);
    return call_builtin(function, {name, &post},
                        environment_.result(reply, environment_.open_error()), expression.span);
}

void Steps::settle_call(Function const& callee, std::span<Expr* const> arguments, TypeRef result)
{
    if (callee.role != LibraryRole::step) {
        return;
    }
    if (callee.name == "run" && arguments[1] && arguments[1]->kind == ExprKind::closure) {
        as<Closure>(*arguments[1]).function->is_step_effect = true;
    }
    if (result->kind == TypeKind::result &&
        inference_.is_variable(result->arguments[0], VariableKind::any)) {
        inference_.unify(result->arguments[0], scalar(TypeKind::void_));
    }
}

Stmt* Steps::annotated(Stmt* made, ast::Stmt const& syntax)
{
    if (!made || syntax.annotations.empty()) {
        return made;
    }
    bool const is_deferred = made->kind == StmtKind::defer;
    Local* const local = made->kind == StmtKind::let ? as<Let>(*made).local : nullptr;
    for (ast::Annotation const& annotation : syntax.annotations) {
        std::string_view const name = annotation.name.text;
        if (name == "was") {
            continue; // See `FormerNames`.
        }
        if (is_deferred && name == "retired") {
            as<Defer>(*made).is_retired = environment_.body->found.has_steps = true;
        } else if (is_deferred) {
            unknown_annotation(environment_, annotation, {"retired", "was"});
        } else if (name != "secret") {
            unknown_annotation(environment_, annotation, {"secret", "was"});
        } else if (!local) {
            report(
                Diagnostic{Code::P0010, annotation.span, "`@secret` cannot be used with a pattern"}
                    .suggest("declare the variable with a `let` of its own"));
        } else {
            local->is_secret = true;
        }
    }
    return made;
}

} // namespace janus::semantics
