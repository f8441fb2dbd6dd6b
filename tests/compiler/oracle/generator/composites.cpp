// Builds values from their parts, and calls the methods that take values apart.
#include "writer.hpp"

#include <algorithm>

namespace janus::oracle {

namespace {

std::string payload(Writer& writer, Types const& parts, bool positional, int depth)
{
    Texts texts;
    for (TypePointer const& part : parts) {
        std::string const label = positional ? "" : field_name(texts.size()) + ": ";
        texts.push_back(label + expression(writer, part, depth));
    }
    return texts.empty() ? "" : fill(positional ? "(@)" : " { @ }", {join(texts)});
}

/// Gives an expression such as `null` or `Ok(1)` the type that it cannot tell by itself.
std::string annotated(Writer& writer, TypePointer const& type, std::string const& text)
{
    std::string const name = writer.fresh("t");
    return fill("(do let @: @ = @; @ end)", {name, type->name, text, name});
}

std::string collection_literal(Writer& writer, TypePointer const& type, int depth)
{
    Texts entries;
    for (std::size_t left = 1 + writer.dice.roll(2); left > 0; --left) {
        std::string key;
        if (type->shape == Shape::map) {
            key = map_key(type->parts[0], entries.size());
            key = fill(writer.dice.chance(30) ? "(identity(@)): " : "@: ", {key});
        }
        entries.push_back(key + expression(writer, type->parts.back(), depth));
    }
    return fill(type->shape == Shape::map ? "({@})" : "[@]", {join(entries)});
}

/// Returns the name of a constant of type `T`. Every generic function has one as a parameter.
std::string value_of_parameter_type(Writer& writer)
{
    return std::ranges::find_if(writer.context.scope,
                                [](Variable const& variable) {
                                    return variable.type->shape == Shape::parameter &&
                                           variable.access == Access::constant;
                                })
        ->name;
}

/// May call a method of the list that returns the type.
std::string list_call(Writer& writer, Path const& list, TypePointer const& type, int depth)
{
    TypePointer const element = list.type()->parts[0];
    auto const receiver = [&] { return spell(writer, list, depth); };
    auto const visitor = [&](Types const& parameters, TypePointer const& result) {
        return closure(writer, function_of(parameters, result), depth);
    };
    // A closure takes a `&dyn` by reference, which the interpreter does not model.
    bool const visits = writer.features.closures && element->shape != Shape::dyn &&
                        type->shape != Shape::dyn && writer.dice.chance(60);
    if (visits && same(type, list.type()) && writer.dice.chance(30)) {
        return fill("@.filter(@)", {receiver(), visitor({element}, boolean_type())});
    }
    if (visits && type->shape == Shape::list) {
        return fill("@.map(@)", {receiver(), visitor({element}, type->parts[0])});
    }
    if (visits && type->shape == Shape::boolean) {
        return fill("@.@(@)",
                    {receiver(), writer.dice.one_of({"any", "all"}), visitor({element}, type)});
    }
    if (visits && type->shape == Shape::unit) {
        return fill("@.each(@)", {receiver(), visitor({element}, type)});
    }
    if (visits) {
        return fill("@.fold(@, @)",
                    {receiver(), expression(writer, type, depth), visitor({type, element}, type)});
    }
    if (same(type, element)) {
        return fill("(@.get(@) ?? @)",
                    {receiver(), writer.dice.digits(3), expression(writer, type, depth)});
    }
    if (same(type, list.type())) {
        return writer.dice.chance(50)
                   ? fill("(@ ++ @)", {receiver(), expression(writer, type, depth)})
                   : fill("@.@", {receiver(), writer.dice.one_of({"reversed()", "take(2)",
                                                                  "reversed()", "skip(1)"})});
    }
    if (type->shape == Shape::boolean && is_plain(element)) {
        return fill("@.contains(@)", {receiver(), expression(writer, element, depth)});
    }
    return same(type, integer_type()) ? receiver() + ".len" : "";
}

/// May call a method of the path that returns the type.
std::string method_call(Writer& writer, Path const& path, TypePointer const& type, int depth)
{
    Type const& owner = *path.type();
    auto const receiver = [&] { return spell(writer, path, depth); };
    auto const operand = [&] { return expression(writer, type, depth); };
    if (owner.shape == Shape::list) {
        return list_call(writer, path, type, depth);
    }
    if ((writer.is_counter(path.type()) || owner.shape == Shape::dyn) &&
        same(type, integer_type())) {
        return receiver() + ".total()";
    }
    if (owner.shape == Shape::string && type->shape == Shape::string) {
        return fill("@.concat(@)", {receiver(), operand()});
    }
    if (owner.shape == Shape::option && type->shape == Shape::boolean) {
        return fill("@.@", {receiver(), writer.dice.one_of({"is_some", "is_none"})});
    }
    if (owner.shape == Shape::option && same(type, owner.parts[0])) {
        return fill(writer.dice.one_of({"(@ ?? @)", "@.unwrap_or(@)"}), {receiver(), operand()});
    }
    if (owner.shape == Shape::result && same(type, owner.parts[0])) {
        return handled(writer, receiver(), type);
    }
    if (owner.shape == Shape::map && same(type, owner.parts[1])) {
        return fill("(@.get(@) ?? @)",
                    {receiver(), map_key(owner.parts[0], writer.dice.roll(3)), operand()});
    }
    if (owner.declared_name == "Cell" && same(type, owner.argument)) {
        return is_mutable(path) ? fill("@.exchange(@)", {receiver(), operand()})
                                : receiver() + ".peek()";
    }
    return "";
}

std::string shared_generic_call(Writer& writer, TypePointer const& type, int depth)
{
    switch (writer.dice.roll(3)) {
    case 0:
        return fill("identity(@)", {expression(writer, type, depth)});
    case 1:
        return fill("invoke(@)", {closure(writer, function_of({}, type), depth)});
    default:
        return handled(writer,
                       fill("retry(@)", {closure(writer, function_of({}, result_of(type)), depth)}),
                       type);
    }
}

} // namespace

std::string construction(Writer& writer, TypePointer const& type, int depth)
{
    Dice& dice = writer.dice;
    switch (type->shape) {
    case Shape::integer:
    case Shape::boolean:
    case Shape::string:
        return depth > 0 ? scalar_operation(writer, type, depth) : scalar_literal(writer, type);
    case Shape::unit:
        return dice.chance(50) ? "()" : fill("note(@)", {dice.digits(100)});
    case Shape::record:
        return fill("(@@)", {type->name, payload(writer, type->parts, false, depth)});
    case Shape::sum: {
        SumCase const each = dice.pick(type->cases);
        return fill("(@.@@)",
                    {type->name, each.name, payload(writer, each.payload, each.positional, depth)});
    }
    case Shape::option:
        return dice.chance(15) ? annotated(writer, type, "null")
                               : "Some" + payload(writer, type->parts, true, depth);
    case Shape::result:
        return annotated(writer, type,
                         dice.chance(50) ? fill("Err(@)", {error_value(writer)})
                                         : "Ok" + payload(writer, type->parts, true, 0));
    case Shape::tuple:
        return payload(writer, type->parts, true, depth);
    case Shape::list:
    case Shape::map:
        return collection_literal(writer, type, depth);
    case Shape::function:
        return fill("(@)", {storable_closure(writer, type, depth)});
    case Shape::dyn:
        return annotated(writer, type, expression(writer, dice.pick(writer.family.records), 0));
    case Shape::parameter:
        break;
    }
    return value_of_parameter_type(writer);
}

std::string library_call(Writer& writer, TypePointer const& type, int depth)
{
    if (writer.type_argument && (same(type, writer.type_argument) || writer.dice.chance(10))) {
        return shared_generic_call(writer, type, depth);
    }
    Nested const nested(writer);
    for (int tries = 0; tries < 6; ++tries) {
        std::optional<Path> const path = pick_path(writer, [](Path const&) { return true; });
        if (!path) {
            break;
        }
        writer.context.target = path;
        if (std::string text = method_call(writer, *path, type, depth); !text.empty()) {
            return text;
        }
    }
    return "";
}

std::string error_value(Writer& writer)
{
    return writer.dice.one_of({"Oops.Bad", "Oops.Worse { code: 3 }"});
}

} // namespace janus::oracle
