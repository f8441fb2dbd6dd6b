// Checks `@atomic` and `enlist`, and where a `@unique` field changes.
//
// The runtime decides by the case of a message whether a turn is a transaction, before any guard
// runs. The pass therefore works on cases too: a case is atomic if it can reach an `@atomic` arm.
// It follows calls of named functions and enters closures. The runtime checks the rest.

#include "semantics/analyse/grains/passes.hpp"

#include <set>

#include "semantics/program/places.hpp"
#include "semantics/program/posts.hpp"
#include "semantics/program/report.hpp"
#include "semantics/program/sendable.hpp"
#include "semantics/program/text/schema.hpp"

namespace janus::semantics {

namespace {

// -- grains and messages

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

std::optional<Diagnostic> find_unfit_participant(IntrinsicCall const& enlist)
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
    return receiver ? find_unfit_grain(*receiver, target.span) : std::nullopt;
}

std::optional<Diagnostic> find_unfit_arm(Actor const& actor, Arm const& arm)
{
    if (auto problem = find_unfit_grain(actor, *arm.atomic)) {
        return problem;
    }
    if (arm.reentrant) {
        return diagnostic(Code::S3003, *arm.atomic, "an `@atomic` arm cannot be `@reentrant`")
            .suggest("remove `@reentrant`; no other turn may run during a transaction");
    }
    if (actor.protocols.empty()) {
        return diagnostic(Code::S3003, *arm.atomic, "an `@atomic` arm needs a message type")
            .suggest(fmt::format("declare `message {0}Msg {{ … }}`, and write `implements {0}Msg`",
                                 actor.name));
    }
    return std::nullopt;
}

/// Returns the cases of one protocol, or of several. `type` may be null.
std::vector<Case const*> cases_of(TypeRef type)
{
    std::vector<Case const*> cases;
    if (type && type->kind == TypeKind::one_of) {
        for (TypeRef const protocol : type->arguments) {
            std::ranges::copy(cases_of(protocol), std::back_inserter(cases));
        }
    } else if (type && type->kind == TypeKind::variants) {
        for (Case const& one : type->variants->cases) {
            cases.push_back(&one);
        }
    }
    return cases;
}

// -- code outside transactions

/// Reports what needs a transaction in code that runs without one. It visits each function once.
class MisplacedCode final : public Visitor {
public:
    /// Explains why the code is not in a transaction.
    struct Cause {
        Span span;
        std::string explanation;
        std::string help;
    };

    MisplacedCode(Program const& program, Diagnostics& diagnostics) : diagnostics_(diagnostics)
    {
        for (Actor const& grain : program.actors) {
            for (GrainIndex const& index : grain.indexes) {
                for (Local const* const field : grain.state_locals) {
                    if (index.is_unique && std::ranges::count(index.fields, field->name) != 0) {
                        unique_fields_.insert(field);
                    }
                }
            }
        }
    }

    void check(std::vector<Expr*> roots, Cause cause)
    {
        cause_ = std::move(cause);
        open_ = std::move(roots);
        while (!open_.empty()) {
            Expr* code = open_.back();
            open_.pop_back();
            if (code && visited_.insert(code).second) {
                visit(code);
            }
        }
    }

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (as_intrinsic(*slot, Intrinsic::enlist)) {
            report(slot->span, "`enlist` needs an `@atomic` arm");
        } else if (Function const* const callee = called_or_named_function(*slot)) {
            open_.push_back(callee->body);
        }
        for (Expr const* const argument : changed_arguments(*slot)) {
            check_change(*argument);
        }
        for_each_child(*slot, *this);
    }
    void visit(Stmt*& slot) override
    {
        // Clearing a field frees its value, which no index refuses.
        if (slot->kind == StmtKind::assign && as<Assign>(*slot).value->kind != ExprKind::none) {
            check_change(*as<Assign>(*slot).target);
        }
        for_each_child(*slot, *this);
    }

private:
    void check_change(Expr const& place)
    {
        if (Local const* const field = changed_local(place); unique_fields_.contains(field)) {
            report(place.span, fmt::format("only an `@atomic` arm can set `{}`, because it is in a "
                                           "`@unique` index",
                                           field->name));
        }
    }

    void report(Span span, std::string message)
    {
        diagnostics_.add(Diagnostic{Code::S3003, span, std::move(message)}
                             .at(cause_.span, cause_.explanation)
                             .suggest(cause_.help));
    }

    Diagnostics& diagnostics_;
    std::unordered_set<Local const*> unique_fields_;
    std::unordered_set<Expr const*> visited_;
    std::vector<Expr*> open_;
    Cause cause_;
};

// -- the whole program

class TransactionChecker {
public:
    TransactionChecker(Program& program, Diagnostics& diagnostics)
        : program_(program), diagnostics_(diagnostics), misplaced_(program, diagnostics)
    {}

    void run()
    {
        for (Actor const& actor : program_.actors) {
            for (Case const* const message : cases_of(actor.message)) {
                implementers_[message].push_back(&actor);
            }
        }
        for_each_expression(program_, [&](Expr const& node) {
            if (node.kind == ExprKind::intrinsic && is_messaging(as<IntrinsicCall>(node))) {
                check_call(as<IntrinsicCall>(node));
            }
        });
        std::ranges::for_each(program_.actors, [&](Actor& actor) { check_actor(actor); });
        for (Function const& function : program_.functions) {
            if (is_main_or_test(function)) {
                misplaced_.check({function.body},
                                 {function.span, "this code runs outside any grain",
                                  "`ask` a grain that has an `@atomic` arm, and "
                                  "enlist the other grains there"});
            }
        }
    }

private:
    using Actors = std::vector<Actor const*>;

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
            report(find_unfit_participant(call));
            std::ranges::copy(message ? std::vector{message} : cases_of(value.type),
                              std::inserter(enlisted_, enlisted_.end()));
            if (message && message->reply_field >= 0) {
                report(diagnostic(Code::S3003, value.span,
                                  "a message with a `Reply` cannot be enlisted")
                           .suggest("`ask` for the value first, and enlist a message that contains "
                                    "it; its arm "
                                    "can reply with an error if the value has changed"));
            } else if (message) {
                report(find_unstorable_field(*message, value.span));
            }
        } else if (message) {
            check_direct_call(call, *message);
        }
    }

    void check_direct_call(IntrinsicCall const& call, Case const& message)
    {
        Actor const* const named = named_receiver(call);
        Actors const receivers = named ? Actors{named} : implementers_[&message];
        if (receivers.size() == 1) {
            called_directly_.emplace(receivers.front(), &message);
        }
        bool const is_send = call.intrinsic != Intrinsic::ask && call.intrinsic != Intrinsic::post;
        auto const is_atomic = [&](Actor const* one) { return atomic_arm_of(*one, message); };
        if (is_send && !receivers.empty() && std::ranges::all_of(receivers, is_atomic)) {
            report(diagnostic(Code::S3003, call.span, "`{}` is atomic, so it cannot be sent",
                              message.name)
                       .at(*atomic_arm_of(*receivers.front(), message)->atomic, "declared here")
                       .note("repeating the turn after a conflict would break the order of sends")
                       .suggest("write `ask`, or `post` if the sender is a grain"));
        }
    }

    void check_actor(Actor const& actor)
    {
        std::string const help =
            actor.grain ? "move this into an `@atomic` arm, and `post` its message from here"
                        : "`ask` a grain that has an `@atomic` arm, and enlist the others there";
        for (Arm const& arm : actor.arms) {
            if (arm.atomic) {
                report(find_unfit_arm(actor, arm));
            } else if (!actor.grain || actor.protocols.empty()) {
                misplaced_.check({arm.guard, arm.body}, {arm.head, "this arm is not atomic", help});
            }
        }
        for (Case const* const message : cases_of(actor.message)) {
            if (Arm const* const atomic = atomic_arm_of(actor, *message)) {
                report(find_unstorable_field(*message, *atomic->atomic));
            } else if (bool const is_enlisted = enlisted_.contains(message);
                       !is_enlisted || called_directly_.contains({&actor, message})) {
                std::string const cause =
                    fmt::format("`{}` is {}", message->name,
                                is_enlisted ? "not atomic, and is also used without `enlist`"
                                            : "neither atomic nor enlisted anywhere");
                for (Arm const* const arm : arms_reached_by(actor, *message)) {
                    misplaced_.check({arm->guard, arm->body},
                                     {arm->head, cause, "write `@atomic` before the arm"});
                }
            }
        }
        for (Hook const& hook : actor.hooks) {
            misplaced_.check({hook.body},
                             {hook.span, "a hook does not run in a transaction",
                              hook.kind == ast::HookKind::on_run
                                  ? "move this into an `@atomic` arm of a grain, and call that "
                                    "with `step.ask`"
                                  : help});
        }
        misplaced_.check({actor.message_body, actor.after_body},
                         {actor.span, "this actor runs the code outside any arm", help});
    }

    Program& program_;
    Diagnostics& diagnostics_;
    MisplacedCode misplaced_;
    std::unordered_map<Case const*, Actors> implementers_;
    std::unordered_set<Case const*> enlisted_;
    std::set<std::pair<Actor const*, Case const*>> called_directly_;
};

} // namespace

void check_transactions(Program& program, Diagnostics& diagnostics)
{
    TransactionChecker(program, diagnostics).run();
}

} // namespace janus::semantics
