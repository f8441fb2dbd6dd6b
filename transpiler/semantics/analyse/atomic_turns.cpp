#include "semantics/analyse/atomic_turns.hpp"

#include "semantics/program/places.hpp"
#include "semantics/program/posts.hpp"
#include "semantics/program/schema.hpp"
#include "semantics/program/walk.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

namespace janus::semantics {

namespace {

using diagnostics::Code;
using diagnostics::Diagnostic;

/// Describes what a piece of code may do if it starts with an unchanged state.
struct TurnEffects {
    std::optional<Span> change;           // a change that may be uncommitted when the code ends
    bool waits = false;                   // the code may commit the changes of its caller
    std::optional<Span> late_wait;        // the first wait that may follow a change
    std::optional<Span> change_before_it; // that change
};
using FunctionEffects = std::map<Function const*, TurnEffects>;

/// Follows the control flow of one body.
class FlowWalker final : public Visitor {
public:
    FlowWalker(Actor const& grain, FunctionEffects& functions)
        : grain_(grain), functions_(functions)
    {}

    TurnEffects effects_of(Expr*& body)
    {
        visit(body);
        merge(std::exchange(change_at_jump_[nullptr], {}));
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
        case ExprKind::catch_:
            visit(as<Catch>(*slot).operand);
            return visit_alternatives({as<Catch>(*slot).handler, nullptr});
        case ExprKind::coalesce:
            visit(as<Coalesce>(*slot).operand);
            return visit_alternatives({as<Coalesce>(*slot).otherwise, nullptr});
        case ExprKind::and_:
        case ExprKind::or_:
            visit(as<Logical>(*slot).left);
            return visit_alternatives({as<Logical>(*slot).right, nullptr});
        default:
            for_each_child(*slot, *this);
            apply(*slot);
        }
    }
    void visit(Stmt*& slot) override
    {
        if (slot->kind == StmtKind::for_) {
            visit(as<For>(*slot).iterable);
            visit_loop(*slot, nullptr, as<For>(*slot).body);
        } else if (slot->kind == StmtKind::while_) {
            visit_loop(*slot, as<While>(*slot).condition, as<While>(*slot).body);
        } else if (slot->kind != StmtKind::defer) {
            for_each_child(*slot, *this);
            if (slot->kind == StmtKind::assign && is_stored(*as<Assign>(*slot).target)) {
                merge(slot->span);
            }
        }
    }

private:
    void merge(std::optional<Span> change)
    {
        found_.change = found_.change ? found_.change : change;
    }

    // A null branch does nothing.
    void visit_alternatives(std::vector<Expr*> branches)
    {
        std::optional<Span> const before = found_.change;
        std::optional<Span> after;
        for (Expr*& branch : branches) {
            found_.change = before;
            if (branch) {
                visit(branch);
            }
            after = after ? after : found_.change;
        }
        found_.change = after;
    }

    void visit_match(Match& match)
    {
        visit(match.value);
        std::vector<Expr*> bodies(match.exhaustive ? 0 : 1);
        for (MatchArm& arm : match.arms) {
            if (arm.guard) {
                visit(arm.guard);
            }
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

    // The body is visited again if a change reaches the next iteration.
    void visit_loop(Stmt const& loop, Expr* condition, Expr* body)
    {
        for (bool is_last = false; !is_last;) {
            bool const was_changed = found_.change.has_value();
            if (condition) {
                visit(condition);
            }
            visit_alternatives({body, nullptr});
            merge(std::exchange(change_at_continue_[&loop], {}));
            is_last = was_changed || !found_.change;
        }
        merge(std::exchange(change_at_jump_[&loop], {}));
    }

    void apply(Expr const& done)
    {
        if (done.kind == ExprKind::intrinsic) {
            apply_intrinsic(as<IntrinsicCall>(done));
        } else if (done.kind == ExprKind::call) {
            apply_call(as<Call>(done));
        } else if (done.kind == ExprKind::propagate) {
            note_jump(change_at_jump_[nullptr]);
        } else if (done.kind == ExprKind::return_ || done.kind == ExprKind::break_) {
            note_jump(change_at_jump_[as<Jump>(done).loop]);
        } else if (done.kind == ExprKind::continue_) {
            note_jump(change_at_continue_[as<Jump>(done).loop]);
        }
        if (done.type && done.type->kind == TypeKind::never) {
            found_.change.reset();
        }
    }

    void note_jump(std::optional<Span>& at_target) const
    {
        at_target = at_target ? at_target : found_.change;
    }

    void apply_intrinsic(IntrinsicCall const& call)
    {
        using enum Intrinsic;
        Intrinsic const which = call.intrinsic;
        if (which == ask || which == receive_message) {
            note_wait(call.span);
        } else if (which == post || which == remind || which == remind_cron || which == forget) {
            merge(call.span);
        }
    }

    void apply_call(Call const& call)
    {
        Function& function = *call.function;
        if (function.cpp_name == "janus::grain_save") {
            note_wait(call.span);
        } else if (function.cpp_name == "janus::grain_reload") {
            found_.change.reset();
        } else if (function.cpp_name == "janus::grain_erase") {
            merge(call.span);
        } else if (function.body) {
            // A recursive call finds the empty entry, and so counts as having no effect.
            auto const [entry, is_new] = functions_.try_emplace(&function);
            if (is_new) {
                entry->second = FlowWalker(grain_, functions_).effects_of(function.body);
            }
            apply_effects(entry->second, call.span);
        }
        if (std::ranges::any_of(changed_arguments(call),
                                [&](Expr const* argument) { return is_stored(*argument); })) {
            merge(call.span);
        }
    }

    void apply_effects(TurnEffects const& callee, Span call)
    {
        if (callee.waits) {
            note_wait(call);
        }
        if (!found_.late_wait) {
            found_.late_wait = callee.late_wait;
            found_.change_before_it = callee.change_before_it;
        }
        merge(callee.change);
    }

    void note_wait(Span span)
    {
        found_.waits = true;
        if (found_.change && !found_.late_wait) {
            found_.late_wait = span;
            found_.change_before_it = found_.change;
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
    TurnEffects found_;
    // These map a loop to a change that has reached a jump. The null loop stands for `return`.
    std::map<Stmt const*, std::optional<Span>> change_at_jump_;
    std::map<Stmt const*, std::optional<Span>> change_at_continue_;
};

/// Collects the calls of `post`, and of `ask` with a key, that name the case of their message.
class AtomicCallFinder final : public Visitor {
public:
    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::intrinsic) {
            auto const& call = as<IntrinsicCall>(*slot);
            if ((call.intrinsic == Intrinsic::post || is_keyed_ask(call)) &&
                call.arguments[1]->kind == ExprKind::construct_case) {
                found[as<ConstructCase>(*call.arguments[1]).case_].push_back(&call);
            }
        }
        for_each_child(*slot, *this);
    }

    std::map<Case const*, std::vector<IntrinsicCall const*>> found;
};

bool handles(Actor const& grain, Case const* message)
{
    return grain.grain && std::ranges::any_of(grain.arms, [&](Arm const& arm) {
               return std::ranges::count(arm.cases, message) != 0;
           });
}

class AtomicTurnChecker {
public:
    AtomicTurnChecker(Program& program, diagnostics::Diagnostics& diagnostics)
        : program_(program), diagnostics_(diagnostics)
    {
        for_each_root(program, calls_);
    }

    void check(Actor& grain)
    {
        FunctionEffects functions;
        for (Arm& arm : grain.arms) {
            if (IntrinsicCall const* const call = arm.body ? find_call(grain, arm) : nullptr) {
                report(FlowWalker(grain, functions).effects_of(arm.body), call->span,
                       call->intrinsic == Intrinsic::post ? "the message is posted here"
                                                          : "the message gets a key here");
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
            for (IntrinsicCall const* const call : calls_.found[message]) {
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
        if (effects.late_wait) {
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
    AtomicCallFinder calls_;
};

} // namespace

void check_atomic_turns(Program& program, diagnostics::Diagnostics& diagnostics)
{
    AtomicTurnChecker checker(program, diagnostics);
    for (Actor& actor : program.actors) {
        if (actor.grain && actor.options.persist == Persist::turn) {
            checker.check(actor);
        }
    }
}

} // namespace janus::semantics
