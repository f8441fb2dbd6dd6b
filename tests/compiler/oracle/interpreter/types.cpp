// What depends on a type: type arguments, static methods, zero values, and a program's own `Eq`,
// `Ord` and `Display`. Type arguments are never inferred, so code that needs them must write them.
#include "machine.hpp"

#include <algorithm>

namespace janus::oracle {

using ast::as;
using Kind = Value::Kind;

namespace {

std::optional<Value> find_type(Machine const& machine, std::string_view name, Scope scope)
{
    if (Binding const* const binding = find_binding(scope, name)) {
        Value const& bound = *binding->place.variable;
        return bound.kind == Kind::type ? std::optional(bound) : std::nullopt;
    }
    auto const found = machine.declarations.find(name);
    if (found == machine.declarations.end() || !ast::get_if<ast::Struct>(found->second)) {
        return std::nullopt;
    }
    return Value{.kind = Kind::type, .declaration = found->second};
}

Value written_type(Machine const& machine, ast::Type const& node, Scope scope)
{
    auto const& named = as<ast::NamedType>(node);
    std::optional<Value> type = find_type(machine, named.path.back().text, scope);
    if (!type) {
        throw Unsupported{"the zero value of this type"};
    }
    for (ast::Type const* argument : named.arguments) {
        type->parts.push_back(written_type(machine, *argument, scope));
    }
    return *type;
}

/// The generator gives the type parameters of an `impl` the names that they have in the struct.
Scope scope_of_type(Machine& machine, Value const& type)
{
    Scope scope = machine.globals;
    for (std::size_t at = 0; at < type.parts.size(); ++at) {
        scope = machine.bind(scope, as<ast::Struct>(*type.declaration).generics[at].name.text,
                             machine.new_variable(type.parts[at]));
    }
    return scope;
}

} // namespace

std::optional<Value> type_named(Machine const& machine, ast::Expr const& node, Scope scope)
{
    auto const* const instance = ast::get_if<ast::Index>(&node);
    auto const* const name = ast::get_if<ast::NameExpr>(instance ? instance->base : &node);
    std::optional<Value> type = name ? find_type(machine, name->name.text, scope) : std::nullopt;
    for (std::size_t at = 0; type && instance && at < instance->arguments.size(); ++at) {
        ast::Expr const* const argument = instance->arguments[at].value;
        auto const part = argument ? type_named(machine, *argument, scope) : std::nullopt;
        type->parts.push_back(part.value_or(Value{}));
    }
    return type;
}

Scope bind_type_arguments(Machine& machine, ast::List<ast::GenericParameter> parameters,
                          ast::Expr const& callee, Scope caller)
{
    Scope scope = machine.globals;
    auto const* const instance = ast::get_if<ast::Index>(&callee);
    for (std::size_t at = 0; instance && at < instance->arguments.size(); ++at) {
        ast::Expr const* const argument = instance->arguments[at].value;
        if (auto const type = argument ? type_named(machine, *argument, caller) : std::nullopt) {
            scope = machine.bind(scope, parameters[at].name.text, machine.new_variable(*type));
        }
    }
    return scope;
}

Value call_static_method(Machine& machine, Value const& type, std::string_view name)
{
    return call_function(machine, *machine.methods.at({type.declaration->name.text, name}), {},
                         scope_of_type(machine, type));
}

Value initial_value(Machine& machine, ast::Expr const* value, ast::Type const* type, Scope scope)
{
    if (value) {
        return evaluate(machine, *value, scope);
    }
    if (type->kind == ast::TypeKind::list) {
        return make_composite(Kind::list);
    }
    if (as<ast::NamedType>(*type).path.back().text == "i64") {
        return make_integer(0);
    }
    Value const instance = written_type(machine, *type, scope);
    Scope const inner = scope_of_type(machine, instance);
    Value made{.kind = Kind::structure, .declaration = instance.declaration};
    for (ast::Field const& field : as<ast::Struct>(*instance.declaration).fields) {
        made.parts.push_back(initial_value(machine, field.value, field.type, inner));
    }
    return made;
}

std::optional<Value> call_own_method(Machine& machine, std::string_view name,
                                     std::vector<Value> const& arguments)
{
    ast::Decl const* const type = arguments[0].declaration;
    auto const found = type ? machine.methods.find({type->name.text, name}) : machine.methods.end();
    if (found == machine.methods.end()) {
        return std::nullopt;
    }
    std::vector<Place> places;
    for (Value const& argument : arguments) {
        places.push_back(machine.new_variable(argument));
    }
    return call_function(machine, *found->second, std::move(places));
}

bool equal_by_impls(Machine& machine, Value const& left, Value const& right)
{
    if (left.parts.empty() || left.kind == Kind::map || left.kind != right.kind ||
        left.number != right.number || left.declaration != right.declaration) {
        return equal(left, right);
    }
    if (std::optional<Value> const result = call_own_method(machine, "eq", {left, right})) {
        return result->number != 0;
    }
    return std::ranges::equal(left.parts, right.parts, [&](Value const& a, Value const& b) {
        return equal_by_impls(machine, a, b);
    });
}

Value formatted_by_impls(Machine& machine, Value value)
{
    if (std::optional<Value> const result = call_own_method(machine, "to_string", {value})) {
        return {.kind = Kind::formatted, .text = result->text};
    }
    for (Value& part : value.parts) {
        part = formatted_by_impls(machine, std::move(part));
    }
    return value;
}

} // namespace janus::oracle
