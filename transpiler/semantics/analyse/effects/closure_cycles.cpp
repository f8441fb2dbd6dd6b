// Finds closures that are stored in a variable which they capture. The closure and the variable
// would keep each other alive, because both are freed by counting references.

#include "semantics/analyse/effects/passes.hpp"

#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/report.hpp"
#include "semantics/program/value_parts.hpp"

namespace janus::semantics {

namespace {

bool can_hold_closure(TypeRef type)
{
    return any_part(type, [](TypeRef part) {
        return part->kind == TypeKind::function || part->kind == TypeKind::dyn || is_iterator(part);
    });
}

/// Returns whether the type is a function that neither takes nor returns a closure.
bool is_first_order(TypeRef type)
{
    return type->kind == TypeKind::function &&
           std::ranges::none_of(type->arguments, can_hold_closure);
}

/// Returns whether the call may put a closure from this argument anywhere but in its result and in
/// the arguments that it changes.
bool may_hide_argument(Call const& call, std::size_t at)
{
    Function const& callee = *call.function;
    TypeRef const type = call.arguments[at]->type;
    if (!can_hold_closure(type)) {
        return false;
    }
    if (is_native(callee)) {
        return !callee.declared_effects.is_within({EffectKind::panics}) ||
               (takes_callback(callee, at) && !is_first_order(type));
    }
    return !is_first_order(type) || is_trait_method(callee) || callee.parameters[at]->is_kept;
}

/// Returns whether the node may pass its operands to code or storage that this analysis cannot see.
bool may_hide_operands(Expr const& node)
{
    switch (node.kind) {
    case ExprKind::call:
        for (std::size_t at = 0; at < arguments_of(node).size(); ++at) {
            if (may_hide_argument(as<Call>(node), at)) {
                return true;
            }
        }
        return false;
    case ExprKind::call_value:
        return std::ranges::any_of(arguments_of(node), can_hold_closure, &Expr::type);
    case ExprKind::convert:
        return !can_hold_closure(node.type);
    case ExprKind::intrinsic:
    case ExprKind::spawn_task:
    case ExprKind::select:
    case ExprKind::propagate:
    case ExprKind::return_:
        return true;
    default:
        return false;
    }
}

/// Finds which closures each variable may keep alive, regardless of the order of the statements. A
/// value may hold whatever its operands hold, and a call may store them in what it changes.
class ClosureFlow final : public Visitor {
public:
    /// A variable, a closure, the value of a block, or all storage outside the function.
    using Holder = std::variant<std::monostate, Local const*, Closure const*, Block const*>;
    static constexpr std::monostate outside{};

    explicit ClosureFlow(std::vector<Closure const*> const& closures) : closures_(closures) {}

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        std::set<Holder> outer = std::exchange(operands_, {});
        if (slot->kind == ExprKind::local) {
            operands_.insert(named_variable(*slot));
        } else if (slot->kind == ExprKind::closure) {
            visit_closure(as<Closure>(*slot));
        } else if (slot->kind == ExprKind::block) {
            blocks_.push_back(&as<Block>(*slot));
            for_each_child(*slot, *this);
            store(blocks_.back());
            blocks_.pop_back();
        } else {
            for_each_child(*slot, *this);
            store_arguments(*slot);
        }
        if (is_deferred_ || may_hide_operands(*slot)) {
            store(outside);
        }
        if (slot->kind == ExprKind::return_) {
            returned_.merge(operands_);
        } else if (can_hold_closure(slot->type)) {
            outer.merge(operands_);
        }
        operands_ = std::move(outer);
    }
    void visit(Stmt*& slot) override
    {
        std::set<Holder> outer = std::exchange(operands_, {});
        bool const was_deferred =
            std::exchange(is_deferred_, is_deferred_ || slot->kind == StmtKind::defer);
        for_each_child(*slot, *this);
        is_deferred_ = was_deferred;
        if (slot->kind == StmtKind::assign) {
            store_in(accesses_during(as<Assign>(*slot)));
        } else if (slot->kind == StmtKind::let && as<Let>(*slot).global) {
            store(outside);
        }
        operands_ = std::move(outer);
    }
    void bind(Local& local) override
    {
        store(&local);
        if (!local.reference) {
            blocks_around_[&local] = blocks_;
        }
    }

    /// Returns whether anything may hold the closure after the block of the variable has ended.
    bool outlives(Closure const* closure, Local const* variable)
    {
        std::vector<Block const*> const& blocks = blocks_around_[variable];
        auto const declares = [&](Stmt const* one) {
            return one->kind == StmtKind::let && as<Let>(*one).local == variable;
        };
        if (blocks.empty() || std::ranges::none_of(blocks.back()->statements, declares)) {
            return true;
        }
        std::vector<Holder> lasting{outside, blocks.back()};
        for (auto const& [holder, held] : held_) {
            auto const* const local = std::get_if<Local const*>(&holder);
            if (local && std::ranges::count(blocks_around_[*local], blocks.back()) == 0) {
                lasting.push_back(holder);
            }
        }
        return keeps_alive(std::move(lasting), closure);
    }

    /// Returns whether one of the holders may hold the closure, directly or through other holders.
    bool keeps_alive(std::vector<Holder> open, Closure const* closure)
    {
        std::set<Holder> reached;
        while (!open.empty()) {
            Holder const next = open.back();
            open.pop_back();
            if (reached.insert(next).second) {
                open.insert(open.end(), held_[next].begin(), held_[next].end());
            }
        }
        return reached.contains(closure);
    }

private:
    static Local const* named_variable(Expr const& name)
    {
        std::optional<Path> const path = path_of(name);
        return path ? path->local : nullptr;
    }

    void store(Holder holder) { held_[holder].insert(operands_.begin(), operands_.end()); }

    void store_in(Accesses const& accesses)
    {
        for (auto const& [path, kind] : accesses.places) {
            if (kind == Access::Kind::write && (!path.local || can_hold_closure(path.type))) {
                store(path.local ? Holder{path.local} : Holder{outside});
            }
        }
    }

    void visit_closure(Closure const& closure)
    {
        std::set<Holder> outer = std::exchange(returned_, {});
        visit_function(*closure.function);
        std::set<Holder>& held = held_[&closure];
        held.merge(operands_); // What the closure returns counts as held, so that calls yield it.
        held.merge(std::exchange(returned_, std::move(outer)));
        if (closure.kept) {
            held.insert(closure.captures.begin(), closure.captures.end());
        }
        operands_ = {&closure};
    }

    void store_arguments(Expr const& call)
    {
        for (Expr const* const argument : arguments_of(call)) {
            store_in(accesses_through(call, *argument));
        }
        if (call.kind != ExprKind::call_value || !may_hide_operands(call)) {
            return;
        }
        // Any closure of this type may be the callee, so the arguments go into the parameters of
        // all.
        Expr const& callee = *as<CallValue>(call).callee;
        std::set<Holder> const all = operands_;
        if (callee.kind == ExprKind::local) {
            operands_.erase(named_variable(callee));
        }
        for (Closure const* const closure : closures_) {
            if (closure->type == callee.type) {
                std::ranges::for_each(closure->function->parameters,
                                      [&](Local* one) { store(one); });
            }
        }
        operands_ = all;
    }

    std::vector<Closure const*> const& closures_;
    std::map<Holder, std::set<Holder>> held_;
    std::map<Local const*, std::vector<Block const*>> blocks_around_;
    std::vector<Block const*> blocks_; // around the current node, the innermost last
    bool is_deferred_ = false;         // the current node may run after a variable has been emptied
    std::set<Holder> operands_; // what the operands of the current node hold, as far as visited
    std::set<Holder> returned_; // what the current closure returns with `return`
};

} // namespace

void check_closure_cycles(Owner owner, Diagnostics& diagnostics)
{
    std::vector<Closure const*> closures;
    // The shared variables that could store a closure, each with a closure that captures it.
    std::vector<std::pair<Closure const*, Local*>> captured;
    for_each_expression(owner, [&](Expr const& node) {
        if (node.kind == ExprKind::closure) {
            Closure const* const closure = closures.emplace_back(&as<Closure>(node));
            for (Local* const local : closure->captures) {
                if (closure->kept && local->shared_cell && can_hold_closure(local->type)) {
                    captured.emplace_back(closure, local);
                }
            }
        }
    });
    if (captured.empty()) {
        return;
    }
    ClosureFlow flow{closures};
    for_each_root(owner, flow);
    std::set<Local const*> reported;
    for (auto const& [closure, local] : captured) {
        if (!flow.keeps_alive({local}, closure)) {
            continue;
        }
        local->is_emptied = true;
        if (flow.outlives(closure, local) && reported.insert(local).second) {
            diagnostics.add(
                diagnostic(Code::S6001, closure->span,
                           "this closure uses `{}` and is stored in it, "
                           "so neither would ever be freed",
                           local->name)
                    .at(local->span, fmt::format("`{}` declared here", local->name))
                    .note("the closure may leave the variable's block, or is passed to code that "
                          "may keep it")
                    .suggest("for recursion, declare a `func`; otherwise pass the value as a "
                             "parameter, or use a copy that a `let` has made"));
        }
    }
}

} // namespace janus::semantics
