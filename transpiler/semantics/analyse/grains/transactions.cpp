// Checks `@atomic` and `enlist`, and where a `@unique` field changes.
//
// The runtime decides by the case of a message whether a turn is a transaction, before any guard
// runs. The pass therefore works on cases too: a case is atomic if it can reach an `@atomic` arm.
// It follows calls of named functions and enters closures. The runtime checks the rest.

#include "semantics/analyse/grains/passes.hpp"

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

std::optional<Diagnostic> find_unfit_participant(Actor const& actor, Span span)
{
    if (actor.workflow) {
        return diagnostic(Code::S3003, span, "`{}` cannot be enlisted, because it is a workflow",
                          actor.name)
            .suggest("write `post`; the transaction commits its posts too");
    }
    return find_unfit_grain(actor, span);
}

std::optional<Diagnostic> find_unfit_message(ConstructCase const& message)
{
    if (message.case_->reply_field >= 0) {
        return diagnostic(Code::S3003, message.span, "a message with a `Reply` cannot be enlisted")
            .note("an enlisted message runs after the handler has returned")
            .suggest("`ask` for the value first, and enlist a message that contains it; its arm "
                     "can reply with an error if the value has changed");
    }
    for (Expr const* const field : message.fields) {
        if (auto const reason = field ? why_not_storable(field->type) : std::nullopt) {
            return diagnostic(Code::S3003, field->span,
                              "this value cannot be enlisted, because it cannot be stored")
                .note(*reason)
                .suggest("put only data and `GrainRef`s into the message");
        }
    }
    return std::nullopt;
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
    for (Case const* const message : arm.cases) {
        for (Field const& field : message->fields) {
            bool const is_reply = &field - message->fields.data() == message->reply_field;
            auto const reason = is_reply ? std::nullopt : why_not_storable(field.type);
            if (reason && std::ranges::count(arms_reached_by(actor, *message), &arm) != 0) {
                return diagnostic(Code::S3003, *arm.atomic,
                                  "`{}` cannot be atomic, because it cannot be stored",
                                  message->name)
                    .at(field.span, *reason)
                    .note("the runtime keeps a copy of the message, to repeat it after a conflict")
                    .suggest("put only data and `GrainRef`s into the message");
            }
        }
    }
    return std::nullopt;
}

std::vector<Case const*> cases_of(std::span<TypeRef const> protocols)
{
    std::vector<Case const*> cases;
    for (TypeRef const protocol : protocols) {
        if (protocol->kind == TypeKind::variants) {
            for (Case const& one : protocol->variants->cases) {
                cases.push_back(&one);
            }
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

    [[nodiscard]] bool has_unique_fields() const { return !unique_fields_.empty(); }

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
        bool is_used = misplaced_.has_unique_fields() ||
                       std::ranges::any_of(program_.actors, &Actor::has_atomic_arm);
        std::vector<IntrinsicCall const*> calls;
        for_each_expression(program_, [&](Expr const& node) {
            if (node.kind == ExprKind::intrinsic && is_messaging(as<IntrinsicCall>(node))) {
                calls.push_back(&as<IntrinsicCall>(node));
                is_used = is_used || calls.back()->intrinsic == Intrinsic::enlist;
            }
        });
        if (!is_used) {
            return;
        }
        for (Actor const& actor : program_.actors) {
            for (Case const* const message : cases_of(actor.protocols)) {
                implementers_[message].push_back(&actor);
            }
        }
        for (IntrinsicCall const* const call : calls) {
            if (call->intrinsic == Intrinsic::enlist) {
                check_enlist(*call);
            } else {
                check_delivery(*call);
            }
        }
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
    using Delivery = std::pair<Actor const*, Case const*>;

    void report(std::optional<Diagnostic> problem)
    {
        if (problem) {
            diagnostics_.add(*std::move(problem));
        }
    }

    Actors receivers_of(IntrinsicCall const& call, Case const* message)
    {
        Actor const* const named = named_receiver(call);
        return named ? Actors{named} : implementers_[message];
    }

    void check_enlist(IntrinsicCall const& call)
    {
        Expr const& target = *without_conversions(call.arguments[0]);
        Expr const& message = *without_conversions(call.arguments[1]);
        if (as_intrinsic(target, Intrinsic::self_ref)) {
            return report(diagnostic(Code::S3003, target.span, "a grain cannot enlist itself")
                              .note("each grain takes part in a transaction only once")
                              .suggest("move the code of that arm into a function, and call it"));
        }
        std::vector<Case const*> cases;
        if (message.kind == ExprKind::construct_case) {
            cases = {as<ConstructCase>(message).case_};
            report(find_unfit_message(as<ConstructCase>(message)));
        } else if (message.type->kind == TypeKind::one_of) {
            cases = cases_of(message.type->arguments);
        } else {
            cases = cases_of(std::span(&message.type, 1));
        }
        Actors all;
        for (Case const* const one : cases) {
            for (Actor const* const receiver : receivers_of(call, one)) {
                enlisted_.emplace(receiver, one);
                all.push_back(receiver);
            }
        }
        auto const is_unfit = [&](Actor const* receiver) {
            return find_unfit_participant(*receiver, target.span).has_value();
        };
        if (!all.empty() && std::ranges::all_of(all, is_unfit)) {
            report(find_unfit_participant(*all.front(), target.span));
        }
    }

    void check_delivery(IntrinsicCall const& call)
    {
        Expr const& written = *without_conversions(&message_of(call));
        if (written.kind != ExprKind::construct_case) {
            return;
        }
        Case const& message = *as<ConstructCase>(written).case_;
        Actors const receivers = receivers_of(call, &message);
        if (receivers.size() == 1) {
            delivered_.emplace(Delivery{receivers.front(), &message}, call.span);
        }
        auto const is_atomic = [&](Actor const* one) { return atomic_arm_of(*one, message); };
        if (call.intrinsic != Intrinsic::ask && call.intrinsic != Intrinsic::post &&
            !receivers.empty() && std::ranges::all_of(receivers, is_atomic)) {
            report(diagnostic(Code::S3003, call.span, "`{}` is atomic, so it cannot be sent",
                              message.name)
                       .at(*atomic_arm_of(*receivers.front(), message)->atomic, "declared here")
                       .note("repeating the turn after a conflict would break the order of sends")
                       .suggest("write `ask`, or `post` if the sender is a grain"));
        }
    }

    /// Returns why the arms of this case may run outside a transaction, or nothing if they cannot.
    std::optional<MisplacedCode::Cause> why_not_atomic(Actor const& actor, Case const& message,
                                                       Arm const& arm)
    {
        std::string help = "write `@atomic` before the arm";
        if (atomic_arm_of(actor, message)) {
            return std::nullopt;
        }
        if (!enlisted_.contains({&actor, &message})) {
            return {{arm.head,
                     fmt::format("`{}` is neither atomic nor enlisted anywhere", message.name),
                     std::move(help)}};
        }
        auto const exposed = std::ranges::find(actor.exposed, &message, &ExposedCase::message);
        auto const delivered = delivered_.find({&actor, &message});
        if (exposed == actor.exposed.end() && delivered == delivered_.end()) {
            return std::nullopt;
        }
        return {{exposed != actor.exposed.end() ? exposed->span : delivered->second,
                 fmt::format("here, `{}` arrives outside a transaction", message.name),
                 std::move(help)}};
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
        for (Case const* const message : cases_of(actor.protocols)) {
            for (Arm const* const arm : arms_reached_by(actor, *message)) {
                if (auto cause = why_not_atomic(actor, *message, *arm)) {
                    misplaced_.check({arm->guard, arm->body}, *std::move(cause));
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
    std::set<Delivery> enlisted_;        // what may arrive as a part of a transaction
    std::map<Delivery, Span> delivered_; // what certainly arrives otherwise, with its first sender
};

} // namespace

void check_transactions(Program& program, Diagnostics& diagnostics)
{
    TransactionChecker(program, diagnostics).run();
}

} // namespace janus::semantics
