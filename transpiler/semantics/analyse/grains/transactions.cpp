// Checks `@atomic` and `enlist`, and where a `@unique` field changes.
//
// The runtime decides by the case of a message whether a turn is a transaction, before any guard
// runs. The pass therefore works on cases too: a case is atomic if it can reach an `@atomic` arm.
// It sees the messages whose case is written in the call, and follows calls of named functions.
// The runtime checks the rest.

#include "semantics/analyse/grains/passes.hpp"

#include <set>

#include "semantics/program/places.hpp"
#include "semantics/program/posts.hpp"
#include "semantics/program/report.hpp"
#include "semantics/program/sendable.hpp"
#include "semantics/program/text/schema.hpp"

namespace janus::semantics {

namespace {

std::optional<Diagnostic> find_unfit_grain(Actor const& actor, Span span)
{
    auto const refuse = [&](std::string_view reason, std::string help) {
        return diagnostic(Code::S3003, span, "`{}` cannot take part in a transaction, because {}",
                          actor.name, reason)
            .suggest(std::move(help));
    };
    if (!actor.grain) {
        return refuse("it is not a grain", fmt::format("declare `grain {}`", actor.name));
    }
    if (auto const field = std::ranges::find_if(actor.state, is_session_field);
        field != actor.state.end()) {
        return refuse("it has a session field",
                      fmt::format("store `{}` like the other fields, or use `post`", field->name))
            .at(field->span, "a commit to the store does not include this field");
    }
    if (actor.options.persist != Persist::turn || !stores_something(actor)) {
        return refuse("it is not stored after every turn",
                      fmt::format("write `@persist(.turn)` before `grain {}`", actor.name));
    }
    return std::nullopt;
}

// The runtime checks the fields whose types are type parameters.
std::optional<Diagnostic> find_unstorable_field(Case const& message, Span span)
{
    for (Field const& field : message.fields) {
        bool const is_reply = &field - message.fields.data() == message.reply_field;
        if (auto const reason = is_reply ? std::nullopt : why_not_storable(field.type)) {
            return diagnostic(Code::S3003, span,
                              "`{}` cannot be a part of a transaction, because it cannot be stored",
                              message.name)
                .at(field.span, *reason)
                .suggest("put only data and `GrainRef`s into the message");
        }
    }
    return std::nullopt;
}

std::optional<Diagnostic> find_unfit_enlist(IntrinsicCall const& enlist, Case const* message)
{
    Expr const& target = *without_conversions(enlist.arguments[0]);
    Actor const* const receiver = named_receiver(enlist);
    if (as_intrinsic(target, Intrinsic::self_ref)) {
        return diagnostic(Code::S3003, target.span, "a grain cannot enlist itself")
            .suggest("move the code of that arm into a function, and call it");
    }
    if (receiver && receiver->workflow) {
        return diagnostic(Code::S3003, target.span, "a workflow cannot be enlisted")
            .suggest("write `post`; the transaction commits its posts too");
    }
    if (auto problem = receiver ? find_unfit_grain(*receiver, target.span) : std::nullopt) {
        return problem;
    }
    Span const span = message_of(enlist).span;
    if (message && message->reply_field >= 0) {
        return diagnostic(Code::S3003, span, "a message with a `Reply` cannot be enlisted")
            .suggest("`ask` for the value first, and enlist a message that contains it; its arm "
                     "can reply with an error if the value has changed");
    }
    return message ? find_unstorable_field(*message, span) : std::nullopt;
}

std::optional<Diagnostic> find_unfit_arm(Actor const& actor, Arm const& arm)
{
    if (arm.reentrant) {
        return diagnostic(Code::S3003, *arm.atomic, "an `@atomic` arm cannot be `@reentrant`")
            .suggest("remove `@reentrant`; no other turn may run during a transaction");
    }
    if (actor.grain && actor.protocols.empty()) {
        return diagnostic(Code::S3003, *arm.atomic, "an `@atomic` arm needs a message type")
            .suggest(fmt::format("declare `message {0}Msg {{ … }}`, and write `implements {0}Msg`",
                                 actor.name));
    }
    return find_unfit_grain(actor, *arm.atomic);
}

/// Returns the `@unique` field that the statement gives a value, or null. Clearing a field frees
/// its value, which no index refuses.
Local const* unique_field_set_by(Actor const& actor, Stmt const& statement)
{
    if (statement.kind != StmtKind::assign || as<Assign>(statement).value->kind == ExprKind::none) {
        return nullptr;
    }
    Local const* const field = changed_local(*as<Assign>(statement).target);
    auto const covers_field = [&](GrainIndex const& index) {
        return index.is_unique && std::ranges::count(index.fields, field->name) != 0;
    };
    bool const is_state = field && field->kind == LocalKind::state;
    return is_state && std::ranges::any_of(actor.indexes, covers_field) ? field : nullptr;
}

/// Returns the only actor that implements the protocol, or null if there are none or several.
Actor const* only_implementer(Program const& program, TypeRef protocol)
{
    auto const implements = [&](Actor const& actor) {
        return std::ranges::count(actor.protocols, protocol->variants, &Type::variants) != 0;
    };
    return std::ranges::count_if(program.actors, implements) == 1
               ? &*std::ranges::find_if(program.actors, implements)
               : nullptr;
}

constexpr char const* help_outside_grains =
    "`ask` a grain that has an `@atomic` arm, and enlist the other grains there";

class TransactionChecker {
public:
    TransactionChecker(Program& program, Diagnostics& diagnostics)
        : program_(program), diagnostics_(diagnostics)
    {}

    void run()
    {
        for_each_expression(program_, [&](Expr const& node) {
            if (node.kind == ExprKind::intrinsic && is_messaging(as<IntrinsicCall>(node))) {
                check_call(as<IntrinsicCall>(node));
            }
        });
        std::ranges::for_each(program_.actors, [&](Actor& actor) { check_actor(actor); });
        for (Function const& function : program_.functions) {
            if (is_main_or_test(function)) {
                check_plain_code(nullptr, {function.body},
                                 {function.span, "this code runs outside any grain"},
                                 help_outside_grains);
            }
        }
    }

private:
    void report(std::optional<Diagnostic> problem)
    {
        if (problem) {
            diagnostics_.add(*std::move(problem));
        }
    }

    void check_call(IntrinsicCall const& call)
    {
        Expr const& value = *without_conversions(&message_of(call));
        Case const* const message =
            value.kind == ExprKind::construct_case ? as<ConstructCase>(value).case_ : nullptr;
        if (call.intrinsic == Intrinsic::enlist) {
            enlisted_.insert(message);
            return report(find_unfit_enlist(call, message));
        }
        Actor const* const named = named_receiver(call);
        Actor const* const receiver = named ? named : only_implementer(program_, value.type);
        if (!receiver || !message) {
            return;
        }
        called_directly_.emplace(receiver, message);
        bool const is_send = call.intrinsic != Intrinsic::ask && call.intrinsic != Intrinsic::post;
        if (Arm const* const atomic = is_send ? atomic_arm_of(*receiver, *message) : nullptr) {
            report(diagnostic(Code::S3003, call.span, "`{}` is atomic, so it cannot be sent",
                              message->name)
                       .at(*atomic->atomic, "declared here")
                       .note("repeating the turn after a conflict would break the order of sends")
                       .suggest("write `ask`, or `post` if the sender is a grain"));
        }
    }

    void check_actor(Actor const& actor)
    {
        for (Arm const& arm : actor.arms) {
            if (arm.atomic) {
                report(find_unfit_arm(actor, arm));
            }
        }
        for (TypeRef const protocol : actor.protocols) {
            for (Case const& message : protocol->variants->cases) {
                check_message(actor, message);
            }
        }
        for (Hook const& hook : actor.hooks) {
            char const* const help =
                hook.kind == ast::HookKind::on_run
                    ? "move this into an `@atomic` arm of a grain, and call that with `step.ask`"
                : actor.grain ? "move this into an `@atomic` arm, and `post` its message from here"
                              : help_outside_grains;
            check_plain_code(&actor, {hook.body},
                             {hook.span, "a hook does not run in a transaction"}, help);
        }
    }

    void check_message(Actor const& actor, Case const& message)
    {
        if (Arm const* const atomic = atomic_arm_of(actor, message)) {
            return report(find_unstorable_field(message, *atomic->atomic));
        }
        bool const is_enlisted = enlisted_.contains(&message) || enlisted_.contains(nullptr);
        if (is_enlisted && !called_directly_.contains({&actor, &message})) {
            return;
        }
        std::string const cause =
            fmt::format("`{}` is {}", message.name,
                        is_enlisted ? "not atomic, and is also used without `enlist`"
                                    : "neither atomic nor enlisted anywhere");
        for (Arm const* const arm : arms_reached_by(actor, message)) {
            check_plain_code(&actor, {arm->guard, arm->body}, {arm->head, cause},
                             actor.grain ? "write `@atomic` before the arm" : help_outside_grains);
        }
    }

    /// Reports what needs a transaction in code that runs without one. `actor` may be null.
    void check_plain_code(Actor const* actor, std::vector<Expr*> const& code,
                          diagnostics::Place const& cause, std::string const& help)
    {
        if (enlisted_.empty() && (!actor || actor->indexes.empty())) {
            return; // Most programs need no search.
        }
        auto const refuse = [&](Diagnostic problem) {
            report(std::move(problem).at(cause.span, cause.text).suggest(help));
        };
        find_reached({program_, Reach::named_calls, actor}, code, [&](ReachedNode reached) {
            Expr const& node = *reached.node;
            if (as_intrinsic(node, Intrinsic::enlist)) {
                refuse({Code::S3003, node.span, "`enlist` needs an `@atomic` arm"});
            } else if (actor && node.kind == ExprKind::block) {
                for (Stmt const* const statement : as<Block>(node).statements) {
                    if (Local const* const field = unique_field_set_by(*actor, *statement)) {
                        refuse(diagnostic(Code::S3003, as<Assign>(*statement).target->span,
                                          "only an `@atomic` arm can set `{}`, because it is in a "
                                          "`@unique` index",
                                          field->name));
                    }
                }
            }
            return false;
        });
    }

    Program& program_;
    Diagnostics& diagnostics_;
    std::set<Case const*> enlisted_; // Null stands for a message whose case is not written.
    std::set<std::pair<Actor const*, Case const*>> called_directly_;
};

} // namespace

void check_transactions(Program& program, Diagnostics& diagnostics)
{
    TransactionChecker(program, diagnostics).run();
}

} // namespace janus::semantics
