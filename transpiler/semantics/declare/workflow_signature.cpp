#include "semantics/declare/workflow_signature.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "semantics/declare/declarations.hpp"
#include "semantics/declare/state_parts.hpp"

namespace janus::semantics {

namespace {

std::optional<Diagnostic> find_unfit_workflow(Actor const& actor, ast::Actor const& syntax)
{
    auto const problem = [&](std::string text, std::string help) {
        return Diagnostic{Code::S7001, actor.span, std::move(text)}.suggest(std::move(help));
    };
    if (!actor.grain) {
        return problem("only a grain can be a workflow",
                       fmt::format("declare `grain {}`", actor.name));
    }
    if (!find_run_hook(syntax)) {
        return problem(fmt::format("the workflow `{}` has no `on_run`", actor.name),
                       "add `on_run(input) do … end`");
    }
    if (!actor.generics.empty()) {
        return problem("a workflow cannot have type parameters",
                       "declare a workflow for each type, and let them call one generic function");
    }
    if (actor.options.persist != Persist::turn) {
        return problem("a workflow must be stored after every turn", "remove `@persist`");
    }
    if (std::ranges::any_of(syntax.members, [](ast::ActorMember const& member) {
            return member.receive && member.receive->body;
        })) {
        return problem("the `receive` of a workflow needs arms",
                       "write `receive do | Case => … end`");
    }
    return std::nullopt;
}

/// Returns whether the grain leaves the names of the compiler's fields free.
bool check_workflow_names(Environment& environment, ast::Actor const& syntax)
{
    static constexpr std::string_view reserved[] = {"status", "step",   "error",
                                                    "input",  "output", "frame"};
    bool is_free = true;
    auto const check = [&](ast::Name name) {
        if (std::ranges::count(reserved, name.text) != 0) {
            is_free = false;
            environment.report(
                Diagnostic{Code::S7001, name.span,
                           fmt::format("every workflow already has a field `{}`", name.text)}
                    .suggest("choose another name"));
        }
    };
    std::ranges::for_each(syntax.parameters, check, &ast::Parameter::name);
    for (ast::ActorMember const& member : syntax.members) {
        ast::Stmt const* const field = member.state ? member.state->statement : nullptr;
        if (auto const* const var = ast::get_if<ast::Var>(field)) {
            check(var->name);
        } else if (auto const* const let = ast::get_if<ast::Let>(field)) {
            check(ast::single_name(let->pattern));
        }
        if (auto const* const was =
                field ? find_annotation(member.state->annotations, "was") : nullptr) {
            check({annotation_text(was), was->span});
        }
    }
    return is_free;
}

/// The program may read `status`, so it is declared now. The translation adds the other fields.
void declare_workflow_columns(Environment& environment, Actor& grain)
{
    Span const place{grain.span.file, grain.span.begin, grain.span.begin};
    TypeRef const status = environment.types.variants(environment.builtins.workflow_status);
    auto* const initial = environment.make<EnumCase>();
    *initial = {{ExprKind::enum_case, place, status}, &status->variants->cases.front()};
    add_state(environment, grain, {"status", place, status, initial})->mutable_ = false;
    grain.columns = {{"status", place, status, true},
                     {"step", place, environment.string()},
                     {"error", place, environment.string()}};
}

} // namespace

ast::Hook const* find_run_hook(ast::Actor const& syntax)
{
    for (ast::ActorMember const& member : syntax.members) {
        if (member.hook && member.hook->kind == ast::HookKind::on_run) {
            return member.hook;
        }
    }
    return nullptr;
}

void resolve_workflow(Environment& environment, Actor& actor, ast::Actor const& syntax)
{
    auto const protocol =
        std::ranges::find(actor.protocols, environment.builtins.workflow, &Type::variants);
    if (protocol == actor.protocols.end()) {
        ast::Hook const* const hook = find_run_hook(syntax);
        if (hook && actor.message != environment.error_type()) {
            environment.report(
                Diagnostic{Code::S7001, hook->name.span, "only a workflow can have `on_run`"}
                    .suggest(fmt::format("write `grain {}(…) implements Workflow[In, Out]`, with "
                                         "the types of its input and its result",
                                         actor.name)));
        }
        return;
    }
    actor.workflow = Workflow{*protocol};
    if (auto problem = find_unfit_workflow(actor, syntax)) {
        return environment.report(*std::move(problem));
    }
    actor.posts = true;
    if (check_workflow_names(environment, syntax)) {
        declare_workflow_columns(environment, actor);
    }
}

} // namespace janus::semantics
