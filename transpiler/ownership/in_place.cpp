#include "ownership/in_place.hpp"

#include "semantics/analyse/aliasing/overlap.hpp"
#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/walk.hpp"

namespace janus::ownership {

using namespace semantics;

static bool has_index(Expr const& place)
{
    return place.kind == ExprKind::index || (whole_of(place) && has_index(*whole_of(place)));
}

static bool is_empty_literal(Expr const* value)
{
    return value && ((value->kind == ExprKind::list && as<Many>(*value).elements.empty()) ||
                     (value->kind == ExprKind::string && as<Text>(*value).value.empty()));
}

static std::optional<Append> split_concatenation(Expr* value)
{
    Append append{value, {}};
    while (as_concatenation(*append.head) && !append.head->copies_objects) {
        append.tails.insert(append.tails.begin(), as<Binary>(*append.head).right);
        append.head = as<Binary>(*append.head).left;
    }
    return append.tails.empty() || append.head->copies_objects ? std::nullopt
                                                               : std::optional(append);
}

/// Returns whether an element can be looked up after the tail, which must therefore neither change
/// the key nor run any code that the panic for a missing element would prevent.
static bool can_precede_lookup(Program const& program, Expr& tail)
{
    Accesses const all = with_indirect_calls(program, accesses_of(tail));
    return !writes_anything(all) && !all.waits && !all.calls_values && !leaves(tail) &&
           all.effects.is_within({EffectKind::clock});
}

static std::optional<Append> as_append(Program const& program, EntryAccess const& write)
{
    std::optional<Append> append = split_concatenation(write.value);
    if (!append) {
        return std::nullopt;
    }
    Expr const* absent = nullptr;
    if (append->head->kind == ExprKind::coalesce) {
        absent = as<Coalesce>(*append->head).otherwise;
        append->head = as<Coalesce>(*append->head).operand;
    }
    auto const read = entry_read(*append->head);
    bool const is_same_entry =
        read && is_same_expression(*read->collection, *write.collection) &&
        is_same_expression(*read->key, *write.key) &&
        (append->head->kind == ExprKind::index ? !absent
                                               : is_empty_literal(absent ? absent : read->value));
    auto const can_precede = [&](Expr* tail) { return can_precede_lookup(program, *tail); };
    return is_same_entry && std::ranges::all_of(append->tails, can_precede) ? append : std::nullopt;
}

std::optional<Append> as_append(Program const& program, Call const& call)
{
    auto const write = entry_write(call);
    return write ? as_append(program, *write) : std::nullopt;
}

std::optional<Append> as_append(Program const& program, Assign const& assignment)
{
    if (auto const write = entry_write(assignment)) {
        return as_append(program, *write);
    }
    Expr const& target = *assignment.target;
    std::optional<Append> append = split_concatenation(assignment.value);
    if (!append || assignment.compound || !is_same_expression(*append->head, target)) {
        return std::nullopt;
    }
    if (has_index(target)) {
        auto const can_precede = [&](Expr* tail) { return can_precede_lookup(program, *tail); };
        return std::ranges::all_of(append->tails, can_precede) ? append : std::nullopt;
    }
    append->restores_head = std::ranges::any_of(
        append->tails, [&](Expr* tail) { return may_change(program, accesses_of(*tail), target); });
    return append;
}

bool is_isolated_update(Program const& program, Expr const& call)
{
    Call const* const update = library_method(call, {"update"});
    return update && is_map(update->arguments[0]->type) && !update->function->suspends &&
           lent_place(call, *update->arguments[0]) &&
           lending_of(program, call, *update->arguments[0]) == Lending::direct;
}

bool is_appending_closure(Expr const& function)
{
    if (function.kind != ExprKind::closure || as<Closure>(function).confined) {
        return false;
    }
    Function const& closure = *as<Closure>(function).function;
    Expr const* body = closure.body;
    while (body && body->kind == ExprKind::block && as<Block>(*body).statements.empty()) {
        body = as<Block>(*body).value;
    }
    Binary const* const joined = body ? as_concatenation(*body) : nullptr;
    return joined && !joined->copies_objects && !joined->left->copies_objects &&
           closure.parameters.size() == 1 && joined->left->kind == ExprKind::local &&
           as<LocalRef>(*joined->left).local == closure.parameters[0];
}

} // namespace janus::ownership
