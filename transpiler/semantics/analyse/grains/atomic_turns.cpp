#include "semantics/analyse/grains/atomic_turns.hpp"

#include "semantics/program/places.hpp"
#include "semantics/program/posts.hpp"
#include "semantics/program/text/schema.hpp"
#include "semantics/program/walk.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

namespace janus::semantics {

namespace {

using diagnostics::Code;
using diagnostics::Diagnostic;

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
    return {true, other.change ? one.change : std::nullopt};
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
class FlowWalker final : public Visitor {
public:
    FlowWalker(Actor const& grain, FunctionEffects& functions, int call_depth = 0)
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
        } else if (which == post || which == remind) {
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
                    FlowWalker(grain_, functions_, call_depth_ + 1).effects_of(function.body);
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

class AtomicCallFinder final : public Visitor {
public:
    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::intrinsic) {
            auto const& call = as<IntrinsicCall>(*slot);
            if ((call.intrinsic == Intrinsic::post || is_keyed_ask(call)) &&
                call.arguments[1]->kind == ExprKind::construct_case) {
                found.push_back(&call);
            }
        }
        for_each_child(*slot, *this);
    }

    AtomicCalls found;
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
        return !one.is_view && arm.body &&
               std::ranges::count(arms_reached_by(grain, *one.message), &arm) != 0;
    });
    return found == grain.exposed.end() ? nullptr : &*found;
}

class AtomicTurnChecker {
public:
    AtomicTurnChecker(Program& program, AtomicCalls const& calls,
                      diagnostics::Diagnostics& diagnostics)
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
            if (IntrinsicCall const* const call = arm.body ? find_call(grain, arm) : nullptr) {
                report(FlowWalker(grain, functions).effects_of(arm.body), call->span,
                       is_durable_call(*call) ? "this step must take effect exactly once"
                       : call->intrinsic == Intrinsic::post ? "the message is posted here"
                                                            : "the message gets a key here");
            } else if (ExposedCase const* const exposed = find_exposed_call(grain, arm)) {
                report(FlowWalker(grain, functions).effects_of(arm.body), exposed->span,
                       "a client repeats this call until it gets a response");
            }
        }
        for (Hook& hook : grain.hooks) {
            if (hook.kind == ast::HookKind::on_returned) {
                report(FlowWalker(grain, functions).effects_of(hook.body), hook.declaration,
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

    void report(TurnEffects const& effects, Span cause, std::string explanation)
    {
        if (effects.receive) {
            diagnostics_.add(
                Diagnostic{Code::S3003, *effects.receive,
                           "this would take another message in the middle of an atomic turn"}
                    .at(cause, std::move(explanation))
                    .suggest("keep the progress in a field, and handle that message in an arm of "
                             "its own"));
        } else if (effects.late_wait) {
            diagnostics_.add(
                Diagnostic{Code::S3003, *effects.late_wait,
                           "this would commit a change in the middle of an atomic turn"}
                    .at(*effects.change_before_it, "a retry would repeat this change")
                    .at(cause, std::move(explanation))
                    .suggest("do every `ask` first, and then change the state and post"));
        }
    }

    Program& program_;
    diagnostics::Diagnostics& diagnostics_;
    std::unordered_map<Case const*, AtomicCalls> calls_;
};

} // namespace

AtomicCalls find_atomic_calls(Owner owner)
{
    AtomicCallFinder finder;
    for_each_root(owner, finder);
    return std::move(finder.found);
}

void check_atomic_turns(Program& program, AtomicCalls const& calls,
                        diagnostics::Diagnostics& diagnostics)
{
    AtomicTurnChecker checker(program, calls, diagnostics);
    for (Actor& actor : program.actors) {
        if (actor.grain && actor.options.persist == Persist::turn) {
            checker.check(actor);
        }
    }
}

} // namespace janus::semantics
