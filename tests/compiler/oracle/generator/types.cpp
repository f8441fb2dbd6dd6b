#include "types.hpp"

#include "text.hpp"

#include <algorithm>

namespace janus::oracle {

namespace {

Types replace_all(Types types, TypePointer const& from, TypePointer const& to)
{
    for (TypePointer& type : types) {
        type = replace(type, from, to);
    }
    return types;
}

std::string fields_text(Types const& fields, bool positional)
{
    Texts texts;
    for (TypePointer const& field : fields) {
        texts.push_back(positional ? field->name : field_name(texts.size()) + ": " + field->name);
    }
    return texts.empty() ? "" : fill(positional ? "(@)" : " { @ }", {join(texts)});
}

} // namespace

TypePointer make_type(Type type)
{
    return std::make_shared<Type const>(std::move(type));
}

TypePointer integer_type(std::string name)
{
    bool const is_counter = name == "i64";
    return make_type({.shape = Shape::integer, .name = std::move(name), .is_counter = is_counter});
}

TypePointer boolean_type()
{
    return make_type({.shape = Shape::boolean, .name = "bool"});
}

TypePointer string_type()
{
    return make_type({.shape = Shape::string, .name = "String", .is_counter = true});
}

TypePointer unit_type()
{
    return make_type({.shape = Shape::unit, .name = "void"});
}

TypePointer dyn_type()
{
    return make_type({.shape = Shape::dyn, .name = "&dyn Counter"});
}

TypePointer parameter_type(bool is_counter)
{
    return make_type({.shape = Shape::parameter, .name = "T", .is_counter = is_counter});
}

TypePointer option_of(TypePointer const& content)
{
    return make_type({Shape::option, "?" + enclosed_name(content), {content}});
}

TypePointer result_of(TypePointer const& content)
{
    return make_type({Shape::result, enclosed_name(content) + " ! Oops", {content}});
}

TypePointer list_of(TypePointer const& element)
{
    return make_type({Shape::list, fill("[@]", {element->name}), {element}});
}

TypePointer map_of(TypePointer const& key, TypePointer const& value)
{
    return make_type({Shape::map, fill("HashMap[@, @]", {key->name, value->name}), {key, value}});
}

TypePointer tuple_of(TypePointer const& first, TypePointer const& second)
{
    return make_type({Shape::tuple, fill("(@, @)", {first->name, second->name}), {first, second}});
}

TypePointer function_of(Types parameters, TypePointer const& result)
{
    Texts names;
    for (TypePointer const& parameter : parameters) {
        names.push_back(parameter->name);
    }
    parameters.push_back(result);
    return make_type(
        {Shape::function, fill("fn(@) -> @", {join(names), enclosed_name(result)}), parameters});
}

TypePointer cell_of(TypePointer const& argument)
{
    TypePointer const parameter = parameter_type(false);
    return instantiate(make_type({.shape = Shape::record,
                                  .name = "Cell[T]",
                                  .parts = {parameter, list_of(parameter)},
                                  .declared_name = "Cell"}),
                       argument);
}

TypePointer maybe_of(TypePointer const& argument)
{
    return instantiate(make_type({.shape = Shape::sum,
                                  .name = "Maybe[T]",
                                  .cases = {{"Nothing"}, {"Just", {parameter_type(false)}}},
                                  .declared_name = "Maybe"}),
                       argument);
}

TypePointer instantiate(TypePointer const& generic, TypePointer const& argument)
{
    Type instance = *generic;
    instance.name = fill("@[@]", {generic->declared_name, argument->name});
    instance.generic = generic;
    instance.argument = argument;
    instance.parts = replace_all(instance.parts, parameter_type(false), argument);
    for (SumCase& each : instance.cases) {
        each.payload = replace_all(each.payload, parameter_type(false), argument);
    }
    if (generic->declared_name == "Cell") {
        instance.is_counter = argument->is_counter;
    }
    return make_type(std::move(instance));
}

TypePointer replace(TypePointer const& type, TypePointer const& from, TypePointer const& to)
{
    if (same(type, from)) {
        return to;
    }
    if (type->generic) {
        return instantiate(type->generic, replace(type->argument, from, to));
    }
    Types const parts = replace_all(type->parts, from, to);
    switch (type->shape) {
    case Shape::option:
        return option_of(parts[0]);
    case Shape::result:
        return result_of(parts[0]);
    case Shape::list:
        return list_of(parts[0]);
    case Shape::map:
        return map_of(type->parts[0], parts[1]);
    case Shape::tuple:
        return tuple_of(parts[0], parts[1]);
    case Shape::function:
        return function_of({type->parts.begin(), type->parts.end() - 1}, parts.back());
    default:
        return type;
    }
}

bool is_plain(TypePointer const& type)
{
    switch (type->shape) {
    case Shape::unit:
    case Shape::result:
    case Shape::function:
    case Shape::dyn:
    case Shape::parameter:
        return false;
    default:
        return std::ranges::all_of(type->parts, is_plain) &&
               (!type->argument || is_plain(type->argument));
    }
}

std::string enclosed_name(TypePointer const& type)
{
    bool const ambiguous = type->shape == Shape::option || type->shape == Shape::result ||
                           type->shape == Shape::function || type->shape == Shape::dyn;
    return ambiguous ? "(" + type->name + ")" : type->name;
}

std::string field_name(std::size_t at)
{
    return "f" + std::to_string(at);
}

std::string declaration_of(TypePointer const& type)
{
    if (type->shape == Shape::record) {
        return "struct " + type->name + fields_text(type->parts, false);
    }
    Texts cases;
    for (SumCase const& each : type->cases) {
        cases.push_back(each.name + fields_text(each.payload, each.positional));
    }
    return fill("enum @ { @ }", {type->name, join(cases)});
}

} // namespace janus::oracle
