#include "semantics/check/actors/actors.hpp"

#include "semantics/check/actors/actor_state.hpp"
#include "semantics/check/actors/handlers.hpp"
#include "semantics/check/actors/hooks.hpp"
#include "semantics/check/default_values.hpp"
#include "semantics/check/functions.hpp"
#include "semantics/declare/exposure.hpp"

namespace janus::semantics {

namespace {

/// Checks each handler of an actor as a body of its own.
class HandlerAdder : ActorPart {
public:
    using ActorPart::ActorPart;

    void hook(ast::Hook const& syntax)
    {
        CheckingBody const checking =
            begin(Handler::Kind::hook, actor_.hooks.size(), syntax.body->span);
        Hooks{environment_, actor_, scope_}.hook(syntax);
    }

    void migration(ast::Migrate const& syntax)
    {
        Hooks hooks{environment_, actor_, scope_};
        if (hooks.check_migration(syntax)) {
            CheckingBody const checking =
                begin(Handler::Kind::migration, actor_.migrations.size(), syntax.body->span);
            hooks.migration(syntax);
        }
    }

    void receive(ast::Receive const& syntax)
    {
        if (!actor_.message) {
            return;
        }
        Handlers handlers{environment_, actor_, scope_};
        if (syntax.body) {
            CheckingBody const checking = begin(Handler::Kind::message_body, 0, syntax.span);
            return handlers.message_body(syntax);
        }
        for (ast::ReceiveArm const& arm : syntax.arms) {
            CheckingBody const checking = begin(Handler::Kind::arm, actor_.arms.size(), arm.span);
            handlers.arm(arm);
        }
        if (syntax.after) {
            CheckingBody const checking = begin(Handler::Kind::after, 0, syntax.after->span);
            handlers.after(*syntax.after);
        }
    }

private:
    CheckingBody begin(Handler::Kind kind, std::size_t position, Span code)
    {
        CheckedBody& body = add_body(environment_, scope_, code);
        body.handler = Handler{&actor_, kind, position};
        return {environment_, body};
    }
};

} // namespace

void check_actor(Environment& environment, Actor& actor, ast::Actor const& syntax,
                 ModuleScope& scope)
{
    ActorState state{environment, actor, scope};
    for (ast::ActorMember const& member : syntax.members) {
        if (member.state) {
            state.state(*member.state);
        }
    }
    state.check_names();
    read_exposed_cases(environment, actor, syntax);
    for (Function* function : actor.functions) {
        if (actor.generics.empty() && function->generics.empty()) {
            check_default_arguments(environment, *function);
        }
    }
    for (Function* function : actor.functions) {
        check_function(environment, *function);
    }
    HandlerAdder adder{environment, actor, scope};
    ast::Receive const* handler = nullptr;
    for (ast::ActorMember const& member : syntax.members) {
        if (member.hook && member.hook->kind != ast::HookKind::on_returned) {
            adder.hook(*member.hook);
        }
        if (member.migrate) {
            adder.migration(*member.migrate);
        }
        if (!member.receive) {
            continue;
        }
        if (handler) {
            environment.report(
                Diagnostic{Code::S0008, member.receive->span, "this actor has a second `receive`"}
                    .at(handler->span, "the first `receive` is here")
                    .suggest("move these arms into the first `receive`"));
        } else {
            adder.receive(*(handler = member.receive));
        }
    }
    // This hook comes last, because the type of its message depends on all posts of the grain.
    for (ast::ActorMember const& member : syntax.members) {
        if (member.hook && member.hook->kind == ast::HookKind::on_returned) {
            adder.hook(*member.hook);
        }
    }
}

void check_coverage_of_arms(Environment& environment, Actor& actor, ast::Actor const& syntax,
                            ModuleScope& scope)
{
    auto const first = std::ranges::find_if(
        syntax.members, [](ast::ActorMember const& member) { return member.receive != nullptr; });
    if (first != syntax.members.end() && !first->receive->incomplete) {
        Handlers{environment, actor, scope}.coverage();
    }
}

} // namespace janus::semantics
