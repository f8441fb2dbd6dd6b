// Places. Using one takes two steps: `locate` runs the user's code in its indexes, and `resolve`
// finds the storage. The interpreter evaluates all other operands between these steps.
#include "machine.hpp"

#include <fmt/format.h>

namespace janus::oracle {

using ast::as;
using ast::ExprKind;

namespace {

/// A field is a step by name, because the structure is not looked at before the place is resolved.
Value& field(Value& structure, std::string_view name)
{
    ast::List<ast::Field> const fields = as<ast::Struct>(*structure.declaration).fields;
    for (std::size_t at = 0; at < fields.size(); ++at) {
        if (fields[at].name.text == name) {
            return structure.parts[at];
        }
    }
    throw Unsupported{fmt::format("the field `{}`", name)};
}

/// Returns null if the collection lacks the element.
Value* find_part(Value& whole, Value const& step)
{
    if (whole.kind == Value::Kind::structure) {
        return &field(whole, step.text);
    }
    if (step.kind == Value::Kind::variant && step.text != case_name(whole)) {
        throw Panic{whole.kind == Value::Kind::variant ? "P007" : "P005"};
    }
    bool const is_map = whole.kind == Value::Kind::map;
    Number const at = is_map ? static_cast<Number>(position_of(whole, step)) : step.number;
    if (at < 0 || at >= static_cast<Number>(whole.parts.size())) {
        return nullptr;
    }
    Value& found = whole.parts[static_cast<std::size_t>(at)];
    return is_map ? &found.parts[1] : &found;
}

} // namespace

Binding const* find_binding(Scope scope, std::string_view name)
{
    while (scope && scope->name != name) {
        scope = scope->outer;
    }
    return scope;
}

Place locate(Machine& machine, ast::Expr const& node, Scope scope)
{
    if (auto const* const name = ast::get_if<ast::NameExpr>(&node)) {
        Binding const* const binding = find_binding(scope, name->name.text);
        if (!binding) {
            throw Unsupported{fmt::format("the name `{}`", name->name.text)};
        }
        return binding->place;
    }
    if (auto const* const index = ast::get_if<ast::Index>(&node)) {
        Place place = locate(machine, *index->base, scope);
        place.steps.push_back(evaluate(machine, *index->arguments[0].value, scope));
        return place;
    }
    if (auto const* const element = ast::get_if<ast::TupleIndex>(&node)) {
        Place place = locate(machine, *element->base, scope);
        place.steps.push_back(make_integer(element->index));
        return place;
    }
    auto const* const member = ast::get_if<ast::Member>(&node);
    if (member && !is_property(member->name.text) && !declaration_named(machine, *member->base)) {
        Place place = locate(machine, *member->base, scope);
        place.steps.push_back(make_string(std::string(member->name.text)));
        return place;
    }
    return machine.new_variable(evaluate(machine, node, scope));
}

Value& resolve(Place const& place)
{
    Value* value = place.variable;
    for (std::size_t at = 0; at < place.steps.size(); ++at) {
        value = find_part(*value, place.steps[at]);
        // The language promises only that the use of such an element is safe.
        if (!value && at < place.borrowed_steps) {
            throw Incomparable{"it uses a borrowed element that its list has lost"};
        }
        if (!value) {
            throw Panic{"P001"};
        }
    }
    return *value;
}

void store(Place const& place, Value value)
{
    if (place.steps.size() > place.borrowed_steps) {
        Place container = place;
        container.steps.pop_back();
        Value& whole = resolve(container);
        if (whole.kind == Value::Kind::map && !find_part(whole, place.steps.back())) {
            whole.parts.push_back(make_composite(Value::Kind::tuple, {place.steps.back(), {}}));
        }
    }
    resolve(place) = std::move(value);
}

} // namespace janus::oracle
