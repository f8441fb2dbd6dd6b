// Follows places to their variables, and classifies the arguments of calls.

#include "semantics/program/places.hpp"

namespace janus::semantics {

Expr const* around(Expr const& place)
{
    switch (place.kind) {
    case ExprKind::local: {
        Local const& local = *as<LocalRef>(place).local;
        return local.reference ? nullptr : local.stands_for;
    }
    case ExprKind::slice:
        return as<Slice>(place).base;
    case ExprKind::convert:
        return as<Convert>(place).operand;
    default:
        return whole_of(place);
    }
}

Expr const& changed_root(Expr const& place)
{
    Expr const* node = &place;
    while (Expr const* whole = around(*node)) {
        node = whole;
    }
    return *node;
}

bool is_inside_option(Expr const& place)
{
    for (Expr const* node = &place; node && !node->is_borrowed_name; node = around(*node)) {
        if (node->kind == ExprKind::call && around(*node)) {
            return true;
        }
    }
    return false;
}

Local* changed_local(Expr const& place)
{
    Expr const& root = changed_root(place);
    return root.kind == ExprKind::local ? as<LocalRef>(root).local : nullptr;
}

Expr const* whole_of(Expr const& part)
{
    switch (part.kind) {
    case ExprKind::field:
        return as<FieldAccess>(part).base;
    case ExprKind::tuple_element:
        return as<TupleElement>(part).base;
    case ExprKind::index:
        return as<Index>(part).base;
    case ExprKind::call:
        return is_unwrap(*as<Call>(part).function) ? as<Call>(part).arguments[0] : nullptr;
    default:
        return nullptr;
    }
}

Expr const& variable_of(Expr const& place)
{
    Expr const* const whole = place.kind == ExprKind::local ? around(place) : whole_of(place);
    return whole ? variable_of(*whole) : place;
}

Expr const* viewed_by(Expr const& view)
{
    if (view.kind == ExprKind::slice) {
        return view.type->kind == TypeKind::slice ? as<Slice>(view).base : nullptr;
    }
    if (view.kind != ExprKind::convert) {
        return nullptr;
    }
    auto const& conversion = as<Convert>(view);
    bool const refers = conversion.shares || conversion.conversion == Conversion::to_slice;
    return refers ? conversion.operand : nullptr;
}

std::span<Expr* const> arguments_of(Expr const& call)
{
    if (call.kind == ExprKind::call) {
        return as<Call>(call).arguments;
    }
    return call.kind == ExprKind::call_value ? as<CallValue>(call).arguments : NodeList<Expr*>();
}

/// A table is passed by reference even to a parameter that can only read it.
static bool may_change_argument(Function const& function, std::size_t at)
{
    return borrows(function, at) &&
           (function.parameters[at]->mutable_ || !is_table(function.parameters[at]->type));
}

std::vector<Expr*> changed_arguments(Expr const& call)
{
    std::vector<Expr*> changed;
    auto const arguments = arguments_of(call);
    for (std::size_t at = 0; at < arguments.size(); ++at) {
        TypeKind const type = arguments[at]->type->kind;
        bool const is_changed = call.kind == ExprKind::call_value
                                    ? borrows(as<CallValue>(call).callee->type, at)
                                    : may_change_argument(*as<Call>(call).function, at) ||
                                          (at == 0 && as<Call>(call).function->mutates_self &&
                                           type != TypeKind::slice && type != TypeKind::dyn);
        if (is_changed) {
            changed.push_back(arguments[at]);
        }
    }
    return changed;
}

Function const* named_function(Expr const& value)
{
    switch (value.kind) {
    case ExprKind::closure:
        return as<Closure>(value).function;
    case ExprKind::function_reference:
        return as<FunctionRef>(value).function;
    case ExprKind::local:
        return as<LocalRef>(value).local->function;
    default:
        return nullptr;
    }
}

Function const* called_or_named_function(Expr const& node)
{
    return node.kind == ExprKind::call ? as<Call>(node).function : named_function(node);
}

bool takes_callback(Function const& function, std::size_t parameter)
{
    return parameter < function.parameters.size() &&
           function.parameters[parameter]->type->kind == TypeKind::function;
}

bool takes_callbacks(Function const& function)
{
    return std::ranges::any_of(function.parameters, [](Local const* parameter) {
        return parameter->type->kind == TypeKind::function;
    });
}

} // namespace janus::semantics
