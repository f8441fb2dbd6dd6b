#include "lowering/values/effects.hpp"

#include "semantics/program/places.hpp"
#include "semantics/program/walk.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <string_view>

namespace janus::lowering {
namespace {

using namespace semantics;

class Strongest final : public Visitor {
public:
    using Visitor::visit;
    void visit(Expr*& slot) override { effect = std::max(effect, effect_of(*slot)); }
    void visit(Stmt*&) override { effect = Effect::any; }
    void visit(Pattern*&) override {}

    Effect effect = Effect::none;
};

Effect of_children(Expr& expression)
{
    Strongest strongest;
    for_each_child(expression, strongest);
    return strongest.effect;
}

Effect of_local(Local const& local)
{
    bool const changes =
        local.mutable_ || local.assigned || local.shared_cell || local.self || local.has_alias;
    return changes ? Effect::reads : Effect::none;
}

/// Returns whether the type has reference semantics, so that every copy sees a change.
bool is_handle(TypeRef type)
{
    constexpr std::array<std::string_view, 15> names{
        "NetSocket", "NetListener",  "File",          "HttpServer",  "Iter",
        "Channel",   "Task",         "Nursery",       "CancelToken", "ActorRef",
        "Reply",     "ClusterGroup", "MetricCounter", "MetricGauge", "MetricHistogram"};
    return type->kind == TypeKind::structure && type->structure->builtin &&
           std::find(names.begin(), names.end(), type->structure->name) != names.end();
}

/// `zip`, `chain` and `flatten` advance the iterators that they are given.
bool holds_iterator(TypeRef type)
{
    return is_iterator(type) || std::ranges::any_of(type->arguments, holds_iterator);
}

Effect of_call(Call& call)
{
    Function const& function = *call.function;
    if (function.kind != FunctionKind::builtin || function.mutates_self || function.suspends) {
        return Effect::any;
    }
    for (Expr const* argument : call.arguments) {
        if (argument->type &&
            (argument->type->kind == TypeKind::function || holds_iterator(argument->type))) {
            return Effect::any;
        }
    }
    if (function.owner && is_handle(function.owner)) {
        return Effect::any;
    }
    return function.owner ? std::max(Effect::panics, of_children(call)) : Effect::any;
}

Effect of_intrinsic(IntrinsicCall& call)
{
    switch (call.intrinsic) {
    case Intrinsic::abs:
        return std::max(Effect::panics, of_children(call));
    case Intrinsic::min:
    case Intrinsic::max:
    case Intrinsic::to_text:
    case Intrinsic::mask:
    case Intrinsic::error_name:
    case Intrinsic::format_text:
    case Intrinsic::flags_has:
    case Intrinsic::hash:
    case Intrinsic::open_error:
    case Intrinsic::self_ref:
    case Intrinsic::supervisor_child:
        return of_children(call);
    default:
        return Effect::any;
    }
}

Effect of_binary(Binary& binary)
{
    bool const checked = binary.op >= BinaryOp::shift_left && binary.op <= BinaryOp::power &&
                         !is_float(binary.left->type);
    return std::max(checked ? Effect::panics : Effect::none, of_children(binary));
}

} // namespace

Effect effect_of(Expr& expression)
{
    switch (expression.kind) {
    case ExprKind::integer:
    case ExprKind::floating:
    case ExprKind::string:
    case ExprKind::bytes:
    case ExprKind::boolean:
    case ExprKind::unit:
    case ExprKind::none:
    case ExprKind::function_reference:
    case ExprKind::self_reference:
    case ExprKind::enum_case:
    case ExprKind::closure:
        return Effect::none;
    case ExprKind::local:
        return of_local(*as<LocalRef>(expression).local);
    case ExprKind::global:
        return as<GlobalRef>(expression).global->mutable_ ||
                       as<GlobalRef>(expression).global->deferred
                   ? Effect::reads
                   : Effect::none;
    case ExprKind::call:
        return of_call(as<Call>(expression));
    case ExprKind::intrinsic:
        return of_intrinsic(as<IntrinsicCall>(expression));
    case ExprKind::binary:
        return of_binary(as<Binary>(expression));
    case ExprKind::index:
    case ExprKind::slice:
    case ExprKind::unary:
        return std::max(Effect::panics, of_children(expression));
    case ExprKind::convert: {
        bool const checked = as<Convert>(expression).conversion == Conversion::cast;
        return std::max(checked ? Effect::panics : Effect::none, of_children(expression));
    }
    case ExprKind::field:
    case ExprKind::tuple_element:
    case ExprKind::and_:
    case ExprKind::or_:
    case ExprKind::construct:
    case ExprKind::construct_case:
    case ExprKind::tuple:
    case ExprKind::list:
    case ExprKind::repeat:
    case ExprKind::map:
    case ExprKind::range:
    case ExprKind::coalesce:
    case ExprKind::option_chain:
    case ExprKind::interpolation:
        return of_children(expression);
    default:
        return Effect::any;
    }
}

Local const* root_of(Expr const& place)
{
    switch (place.kind) {
    case ExprKind::local:
        return as<LocalRef>(place).local;
    case ExprKind::field:
        return root_of(*as<FieldAccess>(place).base);
    case ExprKind::tuple_element:
        return root_of(*as<TupleElement>(place).base);
    case ExprKind::index:
        return root_of(*as<Index>(place).base);
    default:
        return nullptr;
    }
}

bool is_stored(Expr const& value)
{
    if (value.kind == ExprKind::local || value.kind == ExprKind::global) {
        return true;
    }
    return value.kind != ExprKind::call && whole_of(value) && is_stored(*whole_of(value));
}

bool can_move(Expr const& place)
{
    std::optional<Path> const path = path_of(place);
    return path && !path->is_fixed();
}

static bool element_of(Expr const& place)
{
    Expr const* part = &place;
    while (part->kind == ExprKind::field) {
        part = as<FieldAccess>(*part).base;
    }
    return part->kind == ExprKind::index;
}

bool is_mutable_place(Expr const& place)
{
    if (Local const* root = root_of(place)) {
        return of_local(*root) != Effect::none;
    }
    Expr const& base = changed_root(place);
    if (base.kind != ExprKind::global) {
        return false;
    }
    // The elements of a `let` can be replaced.
    return as<GlobalRef>(base).global->mutable_ || element_of(place);
}

namespace {

class Breaks final : public Visitor {
public:
    using Visitor::visit;

    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::closure) {
            return;
        }
        if (slot->kind == ExprKind::break_ && !inside_.contains(as<Jump>(*slot).loop)) {
            found = true;
        }
        for_each_child(*slot, *this);
    }
    void visit(Stmt*& slot) override
    {
        inside_.insert(slot);
        for_each_child(*slot, *this);
    }

    bool found = false;

private:
    std::set<Stmt const*> inside_;
};

} // namespace

bool breaks_out(Expr& body)
{
    Breaks breaks;
    Expr* root = &body;
    breaks.visit(root);
    return breaks.found;
}

} // namespace janus::lowering
