// Checks the rules that tie the messages and replies of a grain to the commit of its turn.

#include "semantics/analyse/grains/passes.hpp"

#include "semantics/analyse/aliasing/passes.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/posts.hpp"
#include "semantics/program/report.hpp"
#include "semantics/program/sendable.hpp"
#include "semantics/program/text/schema.hpp"
#include "semantics/program/value_parts.hpp"

namespace janus::semantics {

// -- posted messages
// Checks that each posted message can be stored, and that its sender and, where it is known, its
// receiver store their state after every turn. Checks the same for an `ask` with a key.

static std::optional<Diagnostic> find_invalid_grain(Actor const& grain, Span span,
                                                    std::string_view action)
{
    if (grain.options.persist == Persist::turn && stores_something(grain)) {
        return std::nullopt;
    }
    return diagnostic(Code::P0010, span,
                      "`{}` cannot {}, because it is not stored after every turn", grain.name,
                      action)
        .note("a grain records posts and keys in its row, so that each takes effect only once")
        .suggest(fmt::format("write `@persist(.turn)` before `grain {}`", grain.name));
}

static std::optional<Diagnostic> find_invalid_receiver(IntrinsicCall const& call,
                                                       std::string_view action)
{
    Actor const* const receiver = named_receiver(call);
    return receiver ? find_invalid_grain(*receiver, call.arguments[0]->span, action) : std::nullopt;
}

static std::optional<Diagnostic> find_invalid_field(ConstructCase const& message,
                                                    std::string_view action)
{
    for (Expr const* const field : message.fields) {
        if (auto const reason = field ? why_not_storable(field->type) : std::nullopt) {
            return diagnostic(Code::S3002, field->span,
                              "this value cannot be {}, because it cannot be stored", action)
                .note(*reason);
        }
    }
    return std::nullopt;
}

// The runtime checks a message whose case is not written in the call.
static std::optional<Diagnostic> find_invalid_message(Expr const& message)
{
    if (message.kind != ExprKind::construct_case) {
        return std::nullopt;
    }
    auto const& made = as<ConstructCase>(message);
    if (made.case_->reply_field >= 0) {
        return diagnostic(Code::S3002, message.span, "a message with a `Reply` cannot be posted")
            .suggest("to get a response, put a `GrainRef` into the message, and let the receiver "
                     "post to it");
    }
    return find_invalid_field(made, "posted");
}

static std::optional<Diagnostic> find_invalid_call(IntrinsicCall const& ask)
{
    if (auto problem = find_invalid_receiver(ask, "be asked with a key")) {
        return problem;
    }
    if (auto const reason = why_not_storable(ask.type->arguments[0])) {
        return diagnostic(Code::S3002, ask.span,
                          "this `ask` cannot have a key, because the reply cannot be stored")
            .note(*reason);
    }
    return find_invalid_field(as<ConstructCase>(*ask.arguments[1]), "sent with a key");
}

static std::optional<Diagnostic> find_invalid_step(IntrinsicCall const& call)
{
    auto problem = find_invalid_receiver(call, "receive a `step.ask`");
    return problem ? problem
                   : find_invalid_field(as<ConstructCase>(*call.arguments[1]), "sent by a step");
}

void check_posted_messages(Owner owner, Diagnostics& diagnostics)
{
    for_each_expression(owner, [&](Expr const& node) {
        if (node.kind == ExprKind::intrinsic) {
            auto const& call = as<IntrinsicCall>(node);
            if (auto problem = is_keyed_ask(call)      ? find_invalid_call(call)
                               : is_durable_call(call) ? find_invalid_step(call)
                                                       : std::nullopt) {
                diagnostics.add(*std::move(problem));
            }
        }
    });
    Actor* const actor = owner_as<Actor>(owner);
    Function* const function = owner_as<Function>(owner);
    std::vector<IntrinsicCall const*> posts;
    if (actor && actor->posts) {
        posts = posts_of(*actor);
    } else if (function && !function->actor) {
        posts = posts_of(*function); // The sender is a workflow, which is stored after every turn.
    }
    for (IntrinsicCall const* const post : posts) {
        if (is_durable_call(*post)) {
            continue;
        }
        std::optional<Diagnostic> problem =
            actor ? find_invalid_grain(*actor, post->span, "post") : std::nullopt;
        problem = problem ? problem : find_invalid_receiver(*post, "receive posts");
        problem = problem ? problem : find_invalid_message(*post->arguments[1]);
        if (problem) {
            diagnostics.add(*std::move(problem));
        }
    }
}

void check_generic_posts(TypeTable& types, Actor& workflow, Diagnostics& diagnostics)
{
    for (auto const& [post, type_arguments] : posts_of_helpers(types, workflow)) {
        if (post->arguments[1]->kind != ExprKind::construct_case) {
            continue;
        }
        for (Expr const* const field : as<ConstructCase>(*post->arguments[1]).fields) {
            if (!field || why_not_storable(field->type)) {
                continue; // `check_posted_messages` reports what is wrong for all type arguments.
            }
            TypeRef const type = substitute(types, field->type, type_arguments);
            if (auto const reason = why_not_storable(type)) {
                diagnostics.add(
                    diagnostic(Code::S3002, field->span,
                               "this value cannot be posted, because it cannot be stored")
                        .at(workflow.span,
                            fmt::format("it has the type `{}` in this workflow", to_string(type)))
                        .note(*reason));
            }
        }
    }
}

// -- early replies
// Finds the replies that could leave a grain before its commit.

static bool starts_actor(Intrinsic intrinsic)
{
    return intrinsic == Intrinsic::spawn_actor || intrinsic == Intrinsic::spawn_remote ||
           intrinsic == Intrinsic::start_child || intrinsic == Intrinsic::start_remote_child ||
           intrinsic == Intrinsic::start_supervisor;
}

void check_early_replies(Owner owner, Diagnostics& diagnostics)
{
    Actor const* const actor = enclosing_actor(owner);
    if (actor == nullptr || !actor->grain || actor->options.persist != Persist::turn) {
        return;
    }
    auto const check = [&](Expr const* value, std::string const& receiver) {
        if (value != nullptr && holds_reply(value->type)) {
            diagnostics.add(
                diagnostic(Code::S3023, value->span,
                           "this reply could be sent before the grain has committed")
                    .note(receiver +
                          " gets it at once, and may acknowledge a change that is then lost")
                    .suggest("pass the reply in a message, or reply from a task of the grain"));
        }
    };
    for_each_expression(owner, [&](Expr const& node) {
        if (node.kind == ExprKind::intrinsic && starts_actor(as<IntrinsicCall>(node).intrinsic)) {
            for (Expr const* const argument : as<IntrinsicCall>(node).arguments) {
                check(argument, "a new actor");
            }
        } else if (node.kind == ExprKind::call) {
            Call const& call = as<Call>(node);
            if (is_runtime_method(*call.function, "Channel", "send") ||
                is_runtime_method(*call.function, "Channel", "trySend")) {
                check(call.arguments.back(), "the reader of a channel");
            }
        }
    });
}

// -- atomic turns
// Rejects an `ask` or a `save()` that follows a change in an atomic turn. Such a turn handles a
// post, an exposed call, a call with a key or a part of a transaction, or runs `on_returned`. The
// wait would commit the change, and a retry of the turn would then repeat it. The pass also rejects
// any `receive` in such a turn, because undoing the turn would lose the message that it has taken.
//
// The pass sees the messages whose case is written in the call, and follows calls of named
// functions. It reports a commit only if every path to it makes a change. The runtime checks the
// rest.

namespace {

// Deeper calls are not followed, so that a long chain of functions cannot exhaust the stack.
constexpr int max_call_depth = 64;

/// Describes the turn at one point of its code.
struct TurnState {
    bool is_reachable = true;
    std::optional<Span> change = {}; // is set if the state has changed on every path to this point
};

TurnState joined(TurnState const& one, TurnState const& other)
{
    if (!one.is_reachable || !other.is_reachable) {
        return one.is_reachable ? one : other;
    }
    return {/*is_reachable=*/true, other.change ? one.change : std::nullopt};
}

/// Describes what a piece of code does if it starts with an unchanged state.
struct TurnEffects {
    TurnState at_end;
    bool waits = false;                   // the code may commit the changes of its caller
    std::optional<Span> late_wait;        // the first wait that certainly follows a change
    std::optional<Span> change_before_it; // that change
    std::optional<Span> receive;          // the first `receive`
};
using FunctionEffects = std::map<Function const*, TurnEffects>;

/// Follows the control flow of one body.
class TurnWalker final : public Visitor {
public:
    TurnWalker(Actor const& grain, FunctionEffects& functions, int call_depth = 0)
        : grain_(grain), functions_(functions), call_depth_(call_depth)
    {}

    TurnEffects effects_of(Expr*& body)
    {
        visit(body);
        found_.at_end = joined(state_, at_return_);
        return found_;
    }

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        switch (slot->kind) {
        case ExprKind::closure: // It is unknown when the closure runs.
            return;
        case ExprKind::if_:
            visit(as<If>(*slot).condition);
            return visit_alternatives({as<If>(*slot).then, as<If>(*slot).otherwise});
        case ExprKind::match:
            return visit_match(as<Match>(*slot));
        case ExprKind::select:
            return visit_select(as<Select>(*slot));
        case ExprKind::nursery:
            return visit_alternatives({as<NurseryBlock>(*slot).body, nullptr});
        case ExprKind::catch_:
            return visit_optional(as<Catch>(*slot).operand, as<Catch>(*slot).handler);
        case ExprKind::coalesce:
            return visit_optional(as<Coalesce>(*slot).operand, as<Coalesce>(*slot).otherwise);
        case ExprKind::option_chain:
            return visit_optional(as<OptionChain>(*slot).operand, as<OptionChain>(*slot).body);
        case ExprKind::and_:
        case ExprKind::or_:
            return visit_optional(as<Logical>(*slot).left, as<Logical>(*slot).right);
        default:
            for_each_child(*slot, *this);
            apply(*slot);
        }
    }
    void visit(Stmt*& slot) override
    {
        if (slot->kind == StmtKind::for_) {
            visit(as<For>(*slot).iterable);
            visit_loop(as<For>(*slot).body, Repeats::certainly);
        } else if (slot->kind == StmtKind::while_) {
            if (Expr*& condition = as<While>(*slot).condition) {
                visit(condition);
            }
            visit_loop(as<While>(*slot).body, Repeats::unless_changed);
        } else if (slot->kind != StmtKind::defer) {
            for_each_child(*slot, *this);
            if (slot->kind == StmtKind::assign && is_stored(*as<Assign>(*slot).target)) {
                note_change(slot->span);
            }
        }
    }

private:
    // A change may be what ends a `while` loop.
    enum class Repeats : std::uint8_t { certainly, unless_changed };

    // A null branch does nothing.
    void visit_alternatives(std::vector<Expr*> branches)
    {
        TurnState const before = state_;
        TurnState after{.is_reachable = false};
        for (Expr*& branch : branches) {
            state_ = before;
            if (branch) {
                visit(branch);
            }
            after = joined(after, state_);
        }
        state_ = after;
    }

    void visit_optional(Expr*& always, Expr* sometimes)
    {
        visit(always);
        visit_alternatives({sometimes, nullptr});
    }

    void visit_match(Match& match)
    {
        visit(match.value);
        std::vector<Expr*> bodies(match.exhaustive ? 0 : 1);
        for (MatchArm const& arm : match.arms) {
            bodies.push_back(arm.body);
        }
        visit_alternatives(std::move(bodies));
    }

    void visit_select(Select& select)
    {
        std::vector<Expr*> bodies{select.timeout_body, select.default_body};
        for (SelectCase const& one : select.cases) {
            bodies.push_back(one.body);
        }
        visit_alternatives(std::move(bodies));
    }

    // The loop may run no iteration, so only a change before it is certain afterwards.
    void visit_loop(Expr*& body, Repeats repeats)
    {
        TurnState const before = state_;
        visit(body);
        if (repeats == Repeats::certainly && state_.is_reachable && state_.change &&
            !before.change) {
            visit(body);
        }
        state_ = {before.is_reachable, before.change};
    }

    void apply(Expr const& done)
    {
        if (done.kind == ExprKind::intrinsic) {
            apply_intrinsic(as<IntrinsicCall>(done));
        } else if (done.kind == ExprKind::call) {
            apply_call(as<Call>(done));
        } else if (done.kind == ExprKind::propagate || done.kind == ExprKind::return_) {
            at_return_ = joined(at_return_, state_);
        }
        if (done.type && done.type->kind == TypeKind::never) {
            state_.is_reachable = false;
        }
    }

    void apply_intrinsic(IntrinsicCall const& call)
    {
        using enum Intrinsic;
        Intrinsic const which = call.intrinsic;
        if (which == ask) {
            note_wait(call.span);
        } else if (which == receive_message) {
            found_.receive = found_.receive.value_or(call.span);
        } else if (which == post || which == enlist || which == remind) {
            note_change(call.span);
        }
    }

    void apply_call(Call const& call)
    {
        Function& function = *call.function;
        if (function.declared_effects.has({EffectKind::saves})) {
            note_wait(call.span);
        } else if (function.declared_effects.has({EffectKind::erases})) {
            note_change(call.span);
        } else if (function.body && !function.is_broken && call_depth_ < max_call_depth) {
            // A recursive call finds the empty entry, and so counts as having no effect.
            auto const [entry, is_new] = functions_.try_emplace(&function);
            if (is_new) {
                entry->second =
                    TurnWalker(grain_, functions_, call_depth_ + 1).effects_of(function.body);
            }
            apply_effects(entry->second, call.span);
        }
        // A result, such as that of `pop`, may report that nothing has changed.
        if (call.type->kind == TypeKind::void_ &&
            std::ranges::any_of(changed_arguments(call),
                                [&](Expr const* argument) { return is_stored(*argument); })) {
            note_change(call.span);
        }
    }

    void apply_effects(TurnEffects const& callee, Span call)
    {
        if (callee.waits) {
            note_wait(call);
        }
        if (!found_.late_wait && state_.is_reachable) {
            found_.late_wait = callee.late_wait;
            found_.change_before_it = callee.change_before_it;
        }
        if (!found_.receive) {
            found_.receive = callee.receive;
        }
        if (callee.at_end.change) {
            note_change(*callee.at_end.change);
        }
    }

    void note_change(Span span) { state_.change = state_.change.value_or(span); }

    void note_wait(Span span)
    {
        found_.waits = true;
        if (state_.is_reachable && state_.change && !found_.late_wait) {
            found_.late_wait = span;
            found_.change_before_it = state_.change;
        }
    }

    [[nodiscard]] bool is_stored(Expr const& place) const
    {
        Local const* const local = changed_local(place);
        return local && local->kind == LocalKind::state &&
               std::ranges::any_of(grain_.state, [&](Field const& field) {
                   return field.name == local->name && !field.transient && !is_session_field(field);
               });
    }

    Actor const& grain_;
    FunctionEffects& functions_;
    int const call_depth_;
    TurnEffects found_;
    TurnState state_;
    TurnState at_return_{.is_reachable = false};
};

bool handles(Actor const& grain, Case const* message)
{
    return grain.grain && std::ranges::any_of(grain.arms, [&](Arm const& arm) {
               return std::ranges::count(arm.cases, message) != 0;
           });
}

ExposedCase const* find_exposed_call(Actor const& grain, Arm const& arm)
{
    auto const found = std::ranges::find_if(grain.exposed, [&](ExposedCase const& one) {
        return !one.is_view && !one.is_input && arm.body &&
               std::ranges::count(arms_reached_by(grain, *one.message), &arm) != 0;
    });
    return found == grain.exposed.end() ? nullptr : &*found;
}

class AtomicTurnChecker {
public:
    AtomicTurnChecker(Program& program, AtomicCalls const& calls, Diagnostics& diagnostics)
        : program_(program), diagnostics_(diagnostics)
    {
        for (IntrinsicCall const* const call : calls) {
            calls_[as<ConstructCase>(*call->arguments[1]).case_].push_back(call);
        }
    }

    void check(Actor& grain)
    {
        FunctionEffects functions;
        for (Arm& arm : grain.arms) {
            if (Arm const* const atomic = arm.body ? atomic_arm_of(grain, arm) : nullptr) {
                report(TurnWalker(grain, functions).effects_of(arm.body), *atomic->atomic,
                       "a transaction is committed or undone as a whole",
                       "to change another grain in this transaction, write `enlist`; to read "
                       "from it, `ask` before any change");
            } else if (IntrinsicCall const* const call =
                           arm.body ? find_call(grain, arm) : nullptr) {
                report(TurnWalker(grain, functions).effects_of(arm.body), call->span,
                       is_durable_call(*call) ? "this step must take effect exactly once"
                       : call->intrinsic == Intrinsic::post   ? "the message is posted here"
                       : call->intrinsic == Intrinsic::enlist ? "the message is enlisted here"
                                                              : "the message gets a key here");
            } else if (ExposedCase const* const exposed = find_exposed_call(grain, arm)) {
                report(TurnWalker(grain, functions).effects_of(arm.body), exposed->span,
                       "a client repeats this call until it gets a response");
            }
        }
        for (Hook& hook : grain.hooks) {
            if (hook.kind == ast::HookKind::on_returned) {
                report(TurnWalker(grain, functions).effects_of(hook.body), hook.declaration,
                       "this hook is retried after a crash");
            }
        }
    }

private:
    // A call that does not name its receiver counts if no other grain handles its message.
    [[nodiscard]] IntrinsicCall const* find_call(Actor const& grain, Arm const& arm)
    {
        for (Case const* const message : arm.cases) {
            for (IntrinsicCall const* const call : calls_[message]) {
                Actor const* const receiver = named_receiver(*call);
                if (receiver ? receiver == &grain : count_handlers(message) == 1) {
                    return call;
                }
            }
        }
        return nullptr;
    }

    [[nodiscard]] std::ptrdiff_t count_handlers(Case const* message) const
    {
        return std::ranges::count_if(program_.actors,
                                     [&](Actor const& one) { return handles(one, message); });
    }

    void report(TurnEffects const& effects, Span cause, std::string explanation,
                std::string help = "do every `ask` first, and then change the state and post")
    {
        if (effects.receive) {
            diagnostics_.add(
                diagnostic(Code::S3003, *effects.receive,
                           "this would take another message in the middle of an atomic turn")
                    .at(cause, std::move(explanation))
                    .suggest("keep the progress in a field, and handle that message in an arm of "
                             "its own"));
        } else if (effects.late_wait) {
            diagnostics_.add(
                diagnostic(Code::S3003, *effects.late_wait,
                           "this would commit a change in the middle of an atomic turn")
                    .at(*effects.change_before_it, "a retry would repeat this change")
                    .at(cause, std::move(explanation))
                    .suggest(std::move(help)));
        }
    }

    Program& program_;
    Diagnostics& diagnostics_;
    std::unordered_map<Case const*, AtomicCalls> calls_;
};

} // namespace

AtomicCalls find_atomic_calls(Owner owner)
{
    AtomicCalls found;
    for_each_expression(owner, [&](Expr const& node) {
        if (node.kind == ExprKind::intrinsic) {
            auto const& call = as<IntrinsicCall>(node);
            if ((call.intrinsic == Intrinsic::post || call.intrinsic == Intrinsic::enlist ||
                 is_keyed_ask(call)) &&
                call.arguments[1]->kind == ExprKind::construct_case) {
                found.push_back(&call);
            }
        }
    });
    return found;
}

void check_atomic_turns(Program& program, AtomicCalls const& calls, Diagnostics& diagnostics)
{
    AtomicTurnChecker checker(program, calls, diagnostics);
    for (Actor& actor : program.actors) {
        if (actor.grain && actor.options.persist == Persist::turn) {
            checker.check(actor);
        }
    }
}

} // namespace janus::semantics
