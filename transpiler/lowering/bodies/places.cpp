// The indices of a place such as `graph.edges[i]` are evaluated in source order. The C++ expression
// that looks up the storage comes after everything else that must run first.
#include "lowering/bodies/places.hpp"

#include "lowering/bodies/parts.hpp"
#include "ownership/storage.hpp"
#include "semantics/program/places.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace janus::lowering {

using namespace semantics;

cpp::Expr Places::place(Expr& expression, Effect later, Intent intent)
{
    if (auto const known = body_.evaluated.find(&expression); known != body_.evaluated.end()) {
        return known->second;
    }
    switch (expression.kind) {
    case ExprKind::field: {
        auto& made = as<FieldAccess>(expression);
        return field_of(made, place(*made.base, later, intent));
    }
    case ExprKind::tuple_element: {
        auto& made = as<TupleElement>(expression);
        return cpp::call(fmt::format("std::get<{}>", made.index),
                         {place(*made.base, later, intent)});
    }
    case ExprKind::index:
        return place_of_element(as<Index>(expression), later, intent);
    case ExprKind::call:
        // The access is checked even after a test against `null`, because an argument may have
        // reset the option.
        if (auto const& made = as<Call>(expression); is_unwrap(*made.function) && path_of(made)) {
            return cpp::method(place(*made.arguments[0], later, intent), "content", {});
        }
        return value(expression, use_read);
    default:
        return value(expression, use_read);
    }
}

cpp::Expr Places::field_of(FieldAccess const& access, cpp::Expr whole)
{
    if (access.case_) {
        std::string const type = case_type(module_, access.base->type, *access.case_);
        whole = cpp::call(fmt::format("janus::borrowed_payload<{}>", type), {std::move(whole)});
    }
    cpp::Expr held = cpp::field(std::move(whole), module_.field(*access.field));
    return access.field->boxed ? cpp::prefix("*", std::move(held)) : held;
}

cpp::Expr Places::place_of_element(Index& made, Effect later, Intent intent)
{
    bool const is_slice_element = made.base->type->kind == TypeKind::slice;
    Effect const effect =
        body_.evaluated.contains(made.index) ? Effect::none : effect_of(*made.index);
    cpp::Expr base;
    if (!body_.hoisted.contains(&made)) {
        base = place(*made.base, std::max(later, effect), is_slice_element ? Intent::read : intent);
    }
    // A slice that a call returns must be made once, and before its index.
    if (is_slice_element && !path_of(*made.base) && effect_of(*made.base) == Effect::any) {
        base = cpp::name(temporary("part", made.base->type, std::move(base)));
    }
    cpp::Expr at = value(*made.index, use_pass);
    if ((effect == Effect::any || order_matters(effect, later)) && !is_temporary(at)) {
        at = cpp::name(temporary("at", made.index->type, std::move(at)));
    }
    bool const reads = intent == Intent::read;
    if (body_.hoisted.contains(&made)) {
        return parts_.tight_loops.hoisted_element(made, reads ? "at" : "own", std::move(at));
    }
    if (is_slice_element && !reads) {
        return cpp::method(std::move(base), "change", {std::move(at)});
    }
    return parts_.values.element(made, std::move(base), std::move(at),
                                 reads && !parts_.values.is_constant(*made.base));
}

cpp::Expr Places::slice(Expr& expression)
{
    auto& made = as<Slice>(expression);
    bool const views = expression.type->kind == TypeKind::slice &&
                       made.base->type->kind != TypeKind::slice && path_of(*made.base);
    std::vector<Operand> wanted{{made.base, use_read, true, views}};
    if (made.low) {
        wanted.push_back({made.low, use_pass});
    }
    if (made.high) {
        wanted.push_back({made.high, made.exclusive ? use_pass : use_read});
    }
    auto parts = operands(wanted, OperandOrder::unspecified);
    std::vector<cpp::Expr> bounds;
    bounds.push_back(made.low ? parts[1] : cpp::literal("0", cpp::Literal::number));
    if (made.high) {
        cpp::Expr end = parts.back();
        if (!made.exclusive) {
            end = cpp::call("janus::add", {end, cpp::literal("1", cpp::Literal::number)});
        }
        bounds.push_back(std::move(end));
    }
    if (made.base->type == made.type && ownership::can_share_parts(made.type)) {
        bounds.insert(bounds.begin(), parts[0]);
        return cpp::call(optimisation("sublist", made.type), std::move(bounds));
    }
    if (expression.type->kind != TypeKind::slice) {
        return cpp::method(parts[0], "slice", std::move(bounds));
    }
    if (!made.high) {
        cpp::Expr const whole = parts[0];
        bool const named = views || whole.kind == cpp::ExprKind::name;
        parts[0] = named ? whole : cpp::name(temporary("whole", made.base->type, whole));
        bounds.push_back(cpp::method(parts[0], "len", {}));
    }
    bounds.insert(bounds.begin(),
                  made.base->is_viewed_as_copy ? cpp::method(parts[0], "copy", {}) : parts[0]);
    return cpp::call("janus::view", std::move(bounds));
}

void Places::save_indices(Expr& place)
{
    auto const save = [&](Expr* index) {
        if (!index || (effect_of(*index) == Effect::none && is_small(index->type))) {
            return;
        }
        body_.evaluated.erase(index); // The expression around it may be lowered a second time.
        cpp::Expr at = value(*index, use_pass);
        body_.evaluated[index] = cpp::name(temporary("at", index->type, std::move(at)));
    };
    Expr const* const whole = viewed_by(place) ? viewed_by(place) : whole_of(place);
    if (whole && whole->type->kind == TypeKind::slice && !path_of(*whole) && !viewed_by(*whole)) {
        save(const_cast<Expr*>(whole));
    } else if (whole) {
        save_indices(const_cast<Expr&>(*whole));
    }
    if (place.kind == ExprKind::index) {
        save(as<Index>(place).index);
    } else if (place.kind == ExprKind::slice) {
        save(as<Slice>(place).low);
        save(as<Slice>(place).high);
    }
}

cpp::Expr Places::route(Expr& place)
{
    switch (place.kind) {
    case ExprKind::field: {
        auto const& made = as<FieldAccess>(place);
        std::string owner = module_.spell(made.base->type);
        if (made.case_) {
            owner += "::" + case_name(*made.case_, *made.base->type->variants);
        }
        std::string const member = fmt::format("{}::{}", owner, module_.field(*made.field));
        cpp::Expr field = cpp::method(route(*made.base), made.case_ ? "payload" : "field",
                                      {cpp::prefix("&", cpp::name(member))});
        return made.field->boxed ? cpp::method(std::move(field), "content", {}) : field;
    }
    case ExprKind::tuple_element: {
        auto const& made = as<TupleElement>(place);
        return cpp::method(route(*made.base), fmt::format("template get<{}>", made.index), {});
    }
    case ExprKind::index: {
        auto const& made = as<Index>(place);
        cpp::Expr whole = made.base->type->kind == TypeKind::slice
                              ? cpp::call("janus::place_of", {value(*made.base)})
                              : route(*made.base);
        return cpp::method(std::move(whole), made.hides_key ? "at_secret" : "at",
                           {value(*made.index, use_pass)});
    }
    case ExprKind::call:
        return cpp::method(route(*as<Call>(place).arguments[0]), "content", {});
    default: {
        Local const* const local =
            place.kind == ExprKind::local ? as<LocalRef>(place).local : nullptr;
        if (local && local->stands_for && (local->is_disturbed || !local->reference)) {
            return route(*local->stands_for);
        }
        return cpp::call("janus::place_of", {value(place)});
    }
    }
}

} // namespace janus::lowering
