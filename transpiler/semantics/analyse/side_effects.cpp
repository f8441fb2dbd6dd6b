#include "semantics/analyse/side_effects.hpp"

#include "semantics/program/places.hpp"
#include "semantics/program/walk.hpp"

#include <algorithm>
#include <unordered_set>
#include <vector>

namespace janus::semantics {

namespace {

class EffectSearch final : public Visitor {
public:
    explicit EffectSearch(Builtins const& builtins) : builtins_(builtins) {}

    bool finds_effect(Expr* root)
    {
        visit(root);
        // A work list keeps the stack shallow, however long a chain of calls is.
        inside_callee_ = true;
        while (!found_ && !callees_.empty()) {
            Function* const callee = callees_.back();
            callees_.pop_back();
            visit(callee->body);
        }
        return found_;
    }

    using Visitor::visit;

    void visit(Expr*& slot) override
    {
        // Making a closure runs nothing.
        if (found_ || slot->kind == ExprKind::closure) {
            return;
        }
        found_ = is_effect(*slot);
        for_each_child(*slot, *this);
    }

    void visit(Stmt*& slot) override
    {
        if (slot->kind == StmtKind::assign && !is_own(*as<Assign>(*slot).target)) {
            found_ = true;
        }
        // A loop over a channel or an iterator consumes it.
        if (slot->kind == StmtKind::for_ && is_handle(as<For>(*slot).iterable->type)) {
            found_ = true;
        }
        if (!found_) {
            for_each_child(*slot, *this);
        }
    }

    void bind(Local& local) override
    {
        if (local.mutable_ && !local.reference) {
            own_variables_.insert(&local);
        }
    }

private:
    bool is_effect(Expr& expression)
    {
        switch (expression.kind) {
        case ExprKind::call:
            return is_effect(as<Call>(expression));
        case ExprKind::intrinsic:
            return !only_computes(as<IntrinsicCall>(expression).intrinsic);
        case ExprKind::return_:
        case ExprKind::break_:
        case ExprKind::continue_:
        case ExprKind::propagate:
            return !inside_callee_;
        case ExprKind::call_value:
        case ExprKind::panic_none:
        case ExprKind::spawn_task:
        case ExprKind::nursery:
        case ExprKind::select:
            return true;
        default:
            return false;
        }
    }

    bool is_effect(Call const& call)
    {
        Function& function = *call.function;
        if (function.kind != FunctionKind::builtin) {
            return is_dispatched(call) || !follow(function);
        }
        bool const computes = function.owner ? is_value_method(function) : is_computation(function);
        // Creating an iterator runs nothing. Inside a callee it counts, because the caller may
        // consume the iterator.
        if (!inside_callee_ && is_iterator(call.type) &&
            (computes || (function.owner && is_iterator(function.owner)))) {
            return false;
        }
        if (!computes) {
            return true;
        }
        if (function.mutates_self && !is_own(*call.arguments[0])) {
            return true;
        }
        return std::ranges::any_of(call.arguments, [this](Expr* argument) {
            return is_iterator(argument->type) ||
                   (argument->type->kind == TypeKind::function && !follow_callback(*argument));
        });
    }

    /// Returns whether the call is of a trait's method. Such a call counts as an effect, because
    /// another implementation may have one.
    static bool is_dispatched(Call const& call)
    {
        if (call.function->implements) {
            return true;
        }
        if (call.function->kind != FunctionKind::method) {
            return false;
        }
        TypeRef const owner =
            call.function->is_static ? call.static_owner : call.arguments[0]->type;
        return !owner || owner->kind == TypeKind::dyn || owner->kind == TypeKind::parameter;
    }

    /// Queues the body of a function. Returns false if it has none, or if a part of it is missing.
    bool follow(Function& function)
    {
        if (function.is_broken) {
            return false;
        }
        if (function.body && seen_.insert(&function).second) {
            callees_.push_back(&function);
        }
        return function.body != nullptr;
    }

    bool follow_callback(Expr& callback)
    {
        if (callback.kind == ExprKind::function_reference) {
            return follow(*as<FunctionRef>(callback).function);
        }
        return callback.kind == ExprKind::closure && follow(*as<Closure>(callback).function);
    }

    /// Returns whether a write to the place stays inside the code that is searched.
    bool is_own(Expr const& place) const
    {
        for (Expr const* part = &place; part; part = around(*part)) {
            if (part->type->kind == TypeKind::slice) {
                return false;
            }
        }
        return own_variables_.contains(changed_local(place));
    }

    /// Returns whether the type is a runtime class whose copies share their state.
    static bool is_handle(TypeRef type)
    {
        return type->kind == TypeKind::structure && type->structure->builtin &&
               !type->structure->is_value;
    }

    bool is_iterator(TypeRef type) const { return type->structure == builtins_.iter; }

    /// `unwrap` and `expect` are left out, because a statement may use them as assertions.
    static bool is_value_method(Function const& function)
    {
        return function.owner->kind != TypeKind::supervisor_ref && !is_handle(function.owner) &&
               function.name != "unwrap" && function.name != "expect";
    }

    static bool is_computation(Function const& function)
    {
        return function.only_computes && function.result->kind != TypeKind::void_ &&
               function.result->kind != TypeKind::never;
    }

    static bool only_computes(Intrinsic which)
    {
        return which == Intrinsic::abs || which == Intrinsic::min || which == Intrinsic::max ||
               which == Intrinsic::to_text || which == Intrinsic::format_text ||
               which == Intrinsic::error_name || which == Intrinsic::open_error ||
               which == Intrinsic::flags_has || which == Intrinsic::hash ||
               which == Intrinsic::self_ref;
    }

    Builtins const& builtins_;
    bool found_ = false;
    bool inside_callee_ = false;
    std::vector<Function*> callees_;
    std::unordered_set<Function const*> seen_;
    std::unordered_set<Local const*> own_variables_;
};

} // namespace

bool may_have_effects(Builtins const& builtins, Expr& expression)
{
    return EffectSearch(builtins).finds_effect(&expression);
}

} // namespace janus::semantics
