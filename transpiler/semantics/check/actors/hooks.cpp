#include "semantics/check/actors/hooks.hpp"

#include "semantics/check/plural.hpp"
#include "semantics/declare/actor_annotations.hpp"
#include "semantics/declare/declarations.hpp"
#include "semantics/program/posts.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

/// Returns the union of the protocols that the grain posts. A grain that no longer posts may still
/// get back what an earlier version has posted, so it is offered its own protocols.
TypeRef Hooks::returned_message()
{
    std::vector<TypeRef> protocols;
    auto const add = [&](IntrinsicCall const* post, TypeRef type) {
        auto const parts = type->kind == TypeKind::one_of
                               ? std::vector(type->arguments.begin(), type->arguments.end())
                               : std::vector{type};
        for (TypeRef const part : parts) {
            if (!is_durable_call(*post) && part->kind == TypeKind::variants &&
                std::ranges::count(protocols, part) == 0) {
                protocols.push_back(part);
            }
        }
    };
    for (IntrinsicCall const* const post : posts_of(actor_)) {
        add(post, post->arguments[1]->type);
    }
    for (auto const& [post, type_arguments] : posts_of_helpers(environment_.types, actor_)) {
        add(post, substitute(environment_.types, post->arguments[1]->type, type_arguments));
    }
    if (protocols.empty()) {
        return actor_.message ? actor_.message : environment_.scalar(TypeKind::i64);
    }
    return protocols.size() == 1 ? protocols[0]
                                 : environment_.types.composite(TypeKind::one_of, protocols);
}

std::vector<TypeRef> Hooks::hook_parameters(ast::HookKind kind)
{
    TypeTable& types = environment_.types;
    TypeRef const reason = types.variants(environment_.builtins.exit_reason);
    switch (kind) {
    case ast::HookKind::on_stop:
        return {reason};
    case ast::HookKind::on_crash:
        return {environment_.open_error()};
    case ast::HookKind::on_down:
        return {types.structure(environment_.builtins.pid), reason};
    case ast::HookKind::on_deactivate:
        return {types.variants(environment_.builtins.deactivation_reason)};
    case ast::HookKind::on_migrate:
        return {environment_.string()};
    case ast::HookKind::on_reminder:
        return {environment_.string(), types.structure(environment_.builtins.timestamp)};
    case ast::HookKind::on_run:
        return {actor_.workflow ? actor_.workflow->protocol->arguments[0]
                                : environment_.error_type()};
    case ast::HookKind::on_authorize:
        return {types.structure(environment_.prelude.find_own("Caller").structure),
                actor_.message ? actor_.message : environment_.error_type()};
    case ast::HookKind::on_returned:
        actor_.posts = true;
        actor_.returned = returned_message();
        return {environment_.grain_ref(actor_.returned), actor_.returned,
                types.variants(environment_.builtins.ask_error)};
    default:
        return {};
    }
}

void Hooks::hook(ast::Hook const& syntax)
{
    bool const grain_only =
        syntax.kind == ast::HookKind::on_activate || syntax.kind == ast::HookKind::on_deactivate ||
        syntax.kind == ast::HookKind::on_migrate || syntax.kind == ast::HookKind::on_reminder ||
        syntax.kind == ast::HookKind::on_returned || syntax.kind == ast::HookKind::on_authorize;
    if (grain_only && !actor_.grain) {
        environment_.report(
            Diagnostic{Code::P0010, syntax.name.span,
                       fmt::format("only a grain can have an `{}` hook", syntax.name.text)});
    }
    ast::HookKind const kind =
        syntax.kind == ast::HookKind::init ? ast::HookKind::on_start : syntax.kind;
    for (Hook const& earlier : actor_.hooks) {
        if (earlier.kind == kind) {
            environment_.report(
                Diagnostic{Code::S0008, syntax.name.span,
                           fmt::format("`{}` is declared twice", syntax.name.text)}
                    .at(earlier.span,
                        "first declared here (`init` is the former name of `on_start`)"));
        }
    }
    Hook made;
    made.kind = kind;
    made.span = syntax.name.span;
    made.declaration = syntax.span;
    if (ast::Annotation const* limit = find_annotation(syntax.annotations, "reductions")) {
        made.reductions = read_reductions(environment_, *limit);
    }
    std::vector<TypeRef> const offered = hook_parameters(kind);
    if (syntax.parameters.size() > offered.size()) {
        environment_.report(Code::S2001, syntax.name.span,
                            offered.empty()
                                ? fmt::format("`{}` takes no parameters", syntax.name.text)
                                : fmt::format("`{}` takes at most {}", syntax.name.text,
                                              count_with_noun(offered.size(), "parameter")));
    }
    BodyChecker body{environment_, scope_, actor_};
    for (std::size_t at = 0; at < syntax.parameters.size(); ++at) {
        Local* local = environment_.make_local(
            syntax.parameters[at].name.text, syntax.parameters[at].name.span,
            at < offered.size() ? offered[at] : environment_.error_type());
        local->kind = LocalKind::parameter;
        body.state().scopes.declare(local);
        made.parameters.push_back(local);
    }
    made.body = kind == ast::HookKind::on_run         ? body.workflow_block(*syntax.body)
                : kind == ast::HookKind::on_authorize ? body.decision_block(*syntax.body)
                                                      : body.effect_block(*syntax.body);
    body.finish();
    actor_.hooks.push_back(std::move(made));
}

bool Hooks::check_migration(ast::Migrate const& syntax)
{
    auto const refuse = [&](Diagnostic problem) {
        environment_.report(std::move(problem));
        return false;
    };
    if (!actor_.grain) {
        return refuse({Code::P0010, syntax.span, "only a grain can have a `migrate` block"});
    }
    if (syntax.from == 0 || syntax.from >= syntax.to) {
        return refuse(
            Diagnostic{Code::S2001, syntax.span,
                       "a schema migration must lead from revision 1 or later to a higher revision"}
                .suggest("write `migrate from 1 to 2 do … end`"));
    }
    if (syntax.to > actor_.options.revision) {
        return refuse(
            Diagnostic{
                Code::S2001, syntax.span,
                fmt::format("this migration leads to revision {}, but the grain has revision {}",
                            syntax.to, actor_.options.revision)}
                .suggest(fmt::format("write `@revision({})` before the grain", syntax.to)));
    }
    for (Migration const& earlier : actor_.migrations) {
        if (earlier.from == static_cast<std::int64_t>(syntax.from)) {
            return refuse(Diagnostic{
                Code::S0008, syntax.span,
                fmt::format("there is already a migration from revision {}", syntax.from)}
                              .at(earlier.span, "first declared here"));
        }
    }
    return true;
}

void Hooks::migration(ast::Migrate const& syntax)
{
    BodyChecker body{environment_, scope_, actor_};
    body.state().in_migration = true;
    Migration made{static_cast<std::int64_t>(syntax.from), static_cast<std::int64_t>(syntax.to),
                   syntax.span};
    made.body = body.effect_block(*syntax.body);
    body.finish();
    actor_.migrations.push_back(made);
}

} // namespace janus::semantics
