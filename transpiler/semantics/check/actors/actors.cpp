#include "semantics/check/actors/actors.hpp"

#include "semantics/check/actors/actor_state.hpp"
#include "semantics/check/actors/handlers.hpp"
#include "semantics/check/actors/hooks.hpp"
#include "semantics/check/default_values.hpp"
#include "semantics/check/functions.hpp"
#include "semantics/declare/exposed_cases.hpp"

namespace janus::semantics {

namespace {

/// Runs `append`, which adds one element to `list`, so that the element ends up at `position`. It
/// sees only the elements before that position, as it does in the first check.
template <class Element, class Append>
void put_at(std::vector<Element>& list, std::size_t position, Append const& append)
{
    auto const after =
        list.begin() + static_cast<std::ptrdiff_t>(std::min(position + 1, list.size()));
    std::vector<Element> later(std::make_move_iterator(after), std::make_move_iterator(list.end()));
    list.resize(position);
    append();
    std::ranges::move(later, std::back_inserter(list));
}

class HandlerAdder : ActorPart {
public:
    using ActorPart::ActorPart;

    void hook(ast::Hook const& syntax)
    {
        // The type of the message in `on_returned` depends on the code of all other handlers.
        add(Handler::Kind::hook, actor_.hooks.size(), syntax.body->span,
            syntax.kind == ast::HookKind::on_returned);
    }

    void migration(ast::Migrate const& syntax)
    {
        if (Hooks{environment_, actor_, scope_}.check_migration(syntax)) {
            add(Handler::Kind::migration, actor_.migrations.size(), syntax.body->span);
        }
    }

    void receive(ast::Receive const& syntax)
    {
        if (!actor_.message) {
            return;
        }
        if (syntax.body) {
            return add(Handler::Kind::message_body, 0, syntax.span);
        }
        // Without a protocol, the patterns of the arms have decided the type of the messages.
        // The pattern of one arm also decides whether a view reaches the later arms.
        bool const affects_others =
            actor_.protocols.empty() || std::ranges::any_of(actor_.exposed, &ExposedCase::is_view);
        for (ast::ReceiveArm const& arm : syntax.arms) {
            add(Handler::Kind::arm, actor_.arms.size(), arm.span, affects_others);
        }
        if (syntax.after) {
            add(Handler::Kind::after, 0, syntax.after->span);
        }
    }

private:
    void add(Handler::Kind kind, std::size_t position, Span code, bool needs_full_check = false)
    {
        CheckedBody& body = add_body(environment_, scope_, code);
        body.handler = Handler{&actor_, kind, position};
        body.needs_full_check = needs_full_check;
        check_handler(environment_, body);
    }
};

} // namespace

void check_handler(Environment& environment, CheckedBody& body)
{
    CheckingBody const checking{environment, body};
    Actor& actor = *body.handler->actor;
    std::size_t const position = body.handler->position;
    ast::BodyOwner const syntax = body.syntax->owner;
    Hooks hooks{environment, actor, *body.scope};
    Handlers handlers{environment, actor, *body.scope};
    switch (body.handler->kind) {
    case Handler::Kind::hook:
        return put_at(actor.hooks, position,
                      [&] { hooks.hook(*std::get<ast::Hook const*>(syntax)); });
    case Handler::Kind::migration:
        return put_at(actor.migrations, position,
                      [&] { hooks.migration(*std::get<ast::Migrate const*>(syntax)); });
    case Handler::Kind::arm:
        return put_at(actor.arms, position,
                      [&] { handlers.arm(*std::get<ast::ReceiveArm const*>(syntax)); });
    case Handler::Kind::message_body:
        actor.message_local = body.declared->message_local;
        return handlers.message_body(*std::get<ast::Receive const*>(syntax));
    case Handler::Kind::after:
        return handlers.after(*std::get<ast::After const*>(syntax));
    }
}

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
