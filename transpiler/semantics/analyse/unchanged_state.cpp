#include "semantics/analyse/unchanged_state.hpp"

#include "semantics/program/places.hpp"
#include "semantics/program/schema.hpp"
#include "semantics/program/walk.hpp"

#include <algorithm>
#include <unordered_map>
#include <vector>

namespace janus::semantics {

namespace {

/// Says whether a change to a session field counts as a change of the state.
enum class Sessions : std::uint8_t { counted, ignored };

bool is_stored(Field const& field)
{
    return field.mutable_ && !field.transient;
}

/// Finds out whether one body changes state directly, and which functions of the actor it calls.
class BodyEffects final : public Visitor {
public:
    BodyEffects(Actor const& grain, Sessions sessions) : grain_(grain), sessions_(sessions) {}

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        switch (slot->kind) {
        case ExprKind::local:
            changes = changes || may_hold_closure(*as<LocalRef>(*slot).local);
            break;
        case ExprKind::call:
            call(as<Call>(*slot));
            break;
        case ExprKind::function_reference:
            calls.push_back(as<FunctionRef>(*slot).function);
            break;
        case ExprKind::call_value: // An unknown closure or a task may change anything.
        case ExprKind::spawn_task:
            changes = true;
            break;
        case ExprKind::convert:
        case ExprKind::slice:
            changes = changes || (viewed_by(*slot) && is_state(*slot));
            break;
        case ExprKind::intrinsic: {
            Intrinsic const which = as<IntrinsicCall>(*slot).intrinsic;
            changes = changes || which == Intrinsic::remind || which == Intrinsic::remind_cron ||
                      which == Intrinsic::forget || which == Intrinsic::post;
            break;
        }
        default:
            break;
        }
        for_each_child(*slot, *this);
    }
    void visit(Stmt*& slot) override
    {
        if (slot->kind == StmtKind::assign) {
            changes = changes || is_state(*as<Assign>(*slot).target);
        }
        if (slot->kind == StmtKind::let) {
            auto const& let = as<Let>(*slot);
            bool const borrows = let.local && let.local->reference && let.value;
            changes = changes || (borrows && is_state(*let.value));
        }
        for_each_child(*slot, *this);
    }

    bool changes = false;
    std::vector<Function*> calls;

private:
    [[nodiscard]] bool is_state(Expr const& place) const
    {
        Local const* local = changed_local(place);
        return local && local->kind == LocalKind::state &&
               (sessions_ == Sessions::counted ||
                std::ranges::none_of(grain_.state, [&](Field const& field) {
                    return field.name == local->name && is_session_field(field);
                }));
    }

    /// Returns whether the local is a state field that is never encoded. Such a field may hold a
    /// closure, which any code that receives the field could call.
    [[nodiscard]] bool may_hold_closure(Local const& local) const
    {
        return local.kind == LocalKind::state &&
               std::ranges::any_of(grain_.state, [&](Field const& field) {
                   return field.name == local.name && !is_stored(field) && !is_session_field(field);
               });
    }

    void call(Call& made)
    {
        Function* function = made.function;
        if (function->kind == FunctionKind::actor_method) {
            calls.push_back(function);
        }
        // These are `save`, `reload` and `erase`.
        changes = changes || function->cpp_name.starts_with("janus::grain_");
        for (std::size_t at = 0; at < made.arguments.size(); ++at) {
            bool const own = at == 0 && function->mutates_self;
            bool const borrowed =
                at < function->parameters.size() && function->parameters[at]->reference;
            changes = changes || ((own || borrowed) && is_state(*made.arguments[at]));
        }
    }

    Actor const& grain_;
    Sessions const sessions_;
};

class Finder {
public:
    Finder(Actor const& grain, Sessions sessions) : grain_(grain), sessions_(sessions) {}

    bool keeps_state(Arm& arm)
    {
        return arm.body && keeps_state(arm.body) && (!arm.guard || keeps_state(arm.guard));
    }

private:
    /// Returns whether neither the body nor any function that it can reach changes state.
    bool keeps_state(Expr*& body)
    {
        std::vector<Function*> open;
        std::vector<Function*> seen;
        if (!look(body, open)) {
            return false;
        }
        while (!open.empty()) {
            Function* function = open.back();
            open.pop_back();
            if (!function->body || std::find(seen.begin(), seen.end(), function) != seen.end()) {
                continue;
            }
            seen.push_back(function);
            if (!look(function->body, open)) {
                return false;
            }
        }
        return true;
    }

    bool look(Expr*& body, std::vector<Function*>& open) const
    {
        BodyEffects effects{grain_, sessions_};
        effects.visit(body);
        open.insert(open.end(), effects.calls.begin(), effects.calls.end());
        return !effects.changes;
    }

    Actor const& grain_;
    Sessions const sessions_;
};

} // namespace

void find_unchanged_state(Program& program)
{
    for (Actor& actor : program.actors) {
        bool const stores = std::ranges::any_of(actor.state, is_stored);
        bool const has_session = std::ranges::any_of(actor.state, is_session_field);
        if (!actor.grain || actor.options.persist != Persist::turn || !(stores || has_session)) {
            continue;
        }
        for (Arm& arm : actor.arms) {
            arm.keeps_state = Finder{actor, Sessions::counted}.keeps_state(arm);
            arm.may_write =
                stores && !arm.keeps_state && !Finder{actor, Sessions::ignored}.keeps_state(arm);
        }
    }
}

} // namespace janus::semantics
