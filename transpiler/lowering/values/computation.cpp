#include "lowering/values/computation.hpp"

#include "lowering/module_context.hpp"
#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/analyse/effects/passes.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/value_parts.hpp"
#include "semantics/program/walk.hpp"

#include <algorithm>

namespace janus::lowering {

using namespace semantics;

namespace {

bool is_among(std::string_view name, std::initializer_list<std::string_view> names)
{
    return std::find(names.begin(), names.end(), name) != names.end();
}

/// Returns whether values of the type are compared and hashed without calling the program.
bool is_basic(TypeRef type)
{
    return type->kind < TypeKind::void_ || is_library_type(type, {"String", "Bytes"});
}

bool is_collection(TypeRef type)
{
    return type->kind == TypeKind::option || type->kind == TypeKind::array ||
           type->kind == TypeKind::slice || is_list(type) ||
           is_library_type(type, {"Deque", "String", "Bytes"}) ||
           (is_library_type(type, {"HashMap"}) && is_basic(type->arguments[0]));
}

bool is_constant_time_library_call(Call const& call)
{
    Function const& function = *call.function;
    if (function.module) {
        return false;
    }
    if (!function.owner || function.is_static) {
        return function.declared_effects.empty() && is_float(call.type) &&
               std::ranges::all_of(call.arguments, is_float, &Expr::type);
    }
    return is_collection(call.arguments[0]->type) &&
           is_among(function.name,
                    {"len", "is_empty", "get", "get_or", "first", "last", "push", "pop",
                     "push_back", "pop_front", "is_some", "is_none", "unwrap"});
}

/// Returns whether the node only computes, without looking at its children.
bool computes(Expr const& node)
{
    switch (node.kind) {
    case ExprKind::global: {
        Global const& global = *as<GlobalRef>(node).global;
        return !global.mutable_ && !global.deferred;
    }
    case ExprKind::index:
        return is_collection(as<Index>(node).base->type);
    case ExprKind::binary:
        return is_basic(as<Binary>(node).left->type);
    case ExprKind::convert: {
        Conversion const how = as<Convert>(node).conversion;
        return how != Conversion::dynamic && how != Conversion::to_slice &&
               how != Conversion::to_list;
    }
    case ExprKind::intrinsic: {
        Intrinsic const which = as<IntrinsicCall>(node).intrinsic;
        return (which == Intrinsic::min || which == Intrinsic::max || which == Intrinsic::abs) &&
               is_numeric(node.type);
    }
    case ExprKind::call_value:
    case ExprKind::closure:
    case ExprKind::interpolation:
    case ExprKind::map:
    case ExprKind::slice:
    case ExprKind::spawn_task:
        return false;
    default:
        return !waits(node);
    }
}

/// Walks code and the functions that it calls. The result is empty unless all of it only computes.
class ComputationAnalysis final : public Visitor {
public:
    explicit ComputationAnalysis(Stmt const* loop) : loop_(loop) {}

    using Visitor::visit;

    void visit(Expr*& slot) override
    {
        only_computes_ = only_computes_ && computes(*slot);
        if (!only_computes_) {
            return;
        }
        if (slot->kind == ExprKind::call) {
            return call(as<Call>(*slot));
        }
        if (slot->kind == ExprKind::local || is_element(*slot)) {
            return use(*slot, 0);
        }
        if (slot->kind == ExprKind::repeat ||
            (slot->kind == ExprKind::binary && !is_scalar(as<Binary>(*slot).left->type))) {
            found_.is_constant_time = false;
        }
        found_.leaves = found_.leaves || (running_.empty() && leaves(*slot));
        for_each_child(*slot, *this);
    }

    void visit(Stmt*& slot) override
    {
        if (slot->kind == StmtKind::assign) {
            auto const& assign = as<Assign>(*slot);
            write(*assign.target);
            require(!assign.compound || is_numeric(assign.target->type));
        } else if (slot->kind == StmtKind::for_) {
            require(!receives(*slot) && !is_library_type(as<For>(*slot).iterable->type, {"Iter"}));
        }
        if (slot->kind == StmtKind::for_ || slot->kind == StmtKind::while_) {
            found_.is_constant_time = false;
        }
        require(slot->kind != StmtKind::defer);
        for_each_child(*slot, *this);
    }

    void bind(Local& local) override
    {
        require(!local.reference);
        own_.insert(&local);
    }

    void enter(Function const& function)
    {
        bool const is_virtual = function.owner && (function.owner->kind == TypeKind::dyn ||
                                                   function.owner->kind == TypeKind::parameter);
        require(function.body && !function.suspends && !function.mutates_self && !is_virtual);
        if (running_.contains(&function)) {
            found_.is_constant_time = false;
        }
        if (!only_computes_ || !seen_.insert(&function).second) {
            return;
        }
        for (Local* parameter : function.parameters) {
            bind(*parameter);
        }
        running_.insert(&function);
        Expr* body = function.body;
        visit(body);
        running_.erase(&function);
    }

    std::optional<Computation> result()
    {
        for (Local const* local : own_) {
            found_.variables.erase(local);
        }
        return only_computes_ ? std::optional(std::move(found_)) : std::nullopt;
    }

private:
    void require(bool holds) { only_computes_ = only_computes_ && holds; }

    static bool is_element(Expr const& node)
    {
        return node.kind == ExprKind::index && is_list(as<Index>(node).base->type);
    }

    bool leaves(Expr const& node) const
    {
        if (node.kind == ExprKind::break_ || node.kind == ExprKind::continue_) {
            return as<Jump>(node).loop != loop_;
        }
        return node.kind == ExprKind::return_ || node.kind == ExprKind::propagate;
    }

    void use(Expr& node, int depth)
    {
        if (node.kind == ExprKind::local) {
            int& min_depth = found_.variables[as<LocalRef>(node).local].depth;
            min_depth = std::min(min_depth, depth);
        } else if (is_element(node)) {
            if (running_.empty()) {
                found_.elements.push_back(&as<Index>(node));
            }
            use(*as<Index>(node).base, depth + 1);
            visit(as<Index>(node).index);
        } else {
            Expr* other = &node;
            visit(other);
        }
    }

    void write(Expr const& place)
    {
        for (Expr const* part = &place; part; part = around(*part)) {
            require(part->type->kind != TypeKind::slice); // the viewed list is unknown
        }
        Local const* root = changed_local(place);
        require(root != nullptr);
        found_.variables[root].is_written = true;
    }

    void call(Call& call)
    {
        Function const& function = *call.function;
        bool const of_list = !function.module && function.owner && !function.is_static &&
                             is_list(call.arguments[0]->type);
        if (of_list && function.name == "len") {
            return use(*call.arguments[0], 2); // `len` neither changes nor shares the list.
        }
        if (of_list && is_among(function.name, {"enumerate", "zip", "reversed", "sum"}) &&
            !is_iterator(call.arguments.back()->type)) {
            found_.is_constant_time = false;
        } else if (!is_constant_time_library_call(call)) {
            enter(function);
        } else if (function.mutates_self) {
            write(*call.arguments[0]);
        }
        for_each_child(call, *this);
    }

    Stmt const* loop_;
    Computation found_;
    bool only_computes_ = true;
    std::set<Local const*> own_;
    std::set<Function const*> seen_;
    std::set<Function const*> running_;
};

} // namespace

std::optional<Computation> analyse_iteration(Stmt& loop)
{
    ComputationAnalysis analysis(&loop);
    if (loop.kind == StmtKind::while_) {
        for_each_child(loop, analysis);
    } else {
        analysis.visit(as<For>(loop).pattern);
        analysis.visit(as<For>(loop).body);
    }
    return analysis.result();
}

bool is_pure(Program const& program, Function const& function)
{
    Accesses const summary = with_indirect_calls(program, function.accesses);
    return function.body && !is_trait_method(function) && summary.effects.empty() &&
           !summary.waits && !summary.calls_values && !writes_anything(summary);
}

bool is_list(TypeRef type)
{
    return is_library_type(type, {"List"});
}

} // namespace janus::lowering
