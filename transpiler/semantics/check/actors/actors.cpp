#include "semantics/check/actors/actors.hpp"

#include "semantics/check/actors/actor_state.hpp"
#include "semantics/check/actors/handlers.hpp"
#include "semantics/check/actors/hooks.hpp"
#include "semantics/check/functions.hpp"

namespace janus::semantics {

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
    for (Function* function : actor.functions) {
        check_function(environment, *function);
    }
    Hooks hooks{environment, actor, scope};
    ast::Receive const* handler = nullptr;
    for (ast::ActorMember const& member : syntax.members) {
        if (member.hook && member.hook->kind != ast::HookKind::on_returned) {
            hooks.hook(*member.hook);
        }
        if (member.migrate) {
            hooks.migration(*member.migrate);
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
            Handlers{environment, actor, scope}.receive(*(handler = member.receive));
        }
    }
    // This hook comes last, because the type of its message depends on all posts of the grain.
    for (ast::ActorMember const& member : syntax.members) {
        if (member.hook && member.hook->kind == ast::HookKind::on_returned) {
            hooks.hook(*member.hook);
        }
    }
}

} // namespace janus::semantics
