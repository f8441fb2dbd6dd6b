// The expressions that exist for every type.
#include "writer.hpp"

namespace janus::oracle {

namespace {

/// May read a variable, a field or an element.
std::string read(Writer& writer, TypePointer const& type, int depth)
{
    auto const path = pick_path(writer, [&](Path const& each) { return same(each.type(), type); });
    return path ? spell(writer, *path, depth) : "";
}

std::string conditional(Writer& writer, TypePointer const& type, int depth)
{
    return fill("(if @ do@else@end)",
                {condition(writer, depth), indented({expression(writer, type, depth)}),
                 indented({expression(writer, type, depth)})});
}

std::string match_expression(Writer& writer, TypePointer const& type, int depth)
{
    auto const path = pick_path(writer, writer.dice.chance(50) ? Shape::sum : Shape::option);
    TypePointer const subject = path ? path->type() : integer_type();
    Nested const nested(writer);
    std::string const text =
        path ? spell_subject(writer, *path, depth) : expression(writer, subject, depth);
    return fill("(@)",
                {match_on(writer, text, subject, [&] { return expression(writer, type, depth); })});
}

std::string callback_call(Writer& writer, TypePointer const& type, int depth)
{
    std::vector<Variable> fitting;
    for (Variable const& variable : writer.context.scope) {
        if (variable.type->shape == Shape::function && !is_assignable({variable}) &&
            same(variable.type->parts.back(), type)) {
            fitting.push_back(variable);
        }
    }
    if (fitting.empty()) {
        return "";
    }
    Variable const callee = writer.dice.pick(fitting);
    return call_of(writer, callee.name, callee.type, depth);
}

/// May write one of the forms that exist for every type.
std::string general_expression(Writer& writer, TypePointer const& type, int depth)
{
    if (writer.dice.chance(writer.context.target ? 50 : 12)) {
        return effect(writer, type, depth);
    }
    switch (writer.dice.roll(12)) {
    case 0:
        return conditional(writer, type, depth);
    case 1:
        return match_expression(writer, type, depth);
    case 2:
    case 3:
        return new_call(writer, type, depth);
    case 4:
    case 5:
        return library_call(writer, type, depth);
    case 6:
    case 7:
        return callback_call(writer, type, depth);
    case 8:
    case 9:
        return read(writer, type, depth);
    default:
        return "";
    }
}

/// Writes the pattern of a case, and declares its bindings.
std::string case_pattern(Writer& writer, SumCase const& each)
{
    Texts bindings;
    for (TypePointer const& part : each.payload) {
        std::string const label = each.positional ? "" : field_name(bindings.size()) + ": ";
        bindings.push_back(label + writer.declare("m", part));
    }
    if (bindings.empty()) {
        return each.name;
    }
    return fill(each.positional ? "@(@)" : "@ { @ }", {each.name, join(bindings)});
}

/// Returns functions that each write one pattern. Together the patterns cover the type.
std::vector<std::function<std::string()>> patterns_for(Writer& writer, TypePointer const& type)
{
    auto const fixed = [](std::string text) { return [text] { return text; }; };
    auto const binding = [&writer, type](char const* form) {
        return [&writer, type, form] { return fill(form, {writer.declare("m", type->parts[0])}); };
    };
    switch (type->shape) {
    case Shape::option:
        return {binding("Some(@)"), fixed("null")};
    case Shape::result:
        return {binding("Ok(@)"), fixed("Err(_)")};
    case Shape::list:
        return {[&writer, type] {
                    return fill("[@, ..@]",
                                {writer.declare("m", type->parts[0]), writer.declare("m", type)});
                },
                fixed("_")};
    case Shape::sum: {
        std::vector<std::function<std::string()>> patterns;
        for (SumCase const& each : type->cases) {
            patterns.emplace_back([&writer, each] { return "." + case_pattern(writer, each); });
        }
        return patterns;
    }
    default:
        return {fixed(writer.dice.digits(5)), fixed("5..9"), fixed("_")};
    }
}

} // namespace

std::string expression(Writer& writer, TypePointer const& type, int depth)
{
    if (--writer.expressions_left < 0 || depth <= 0) {
        std::string const known = writer.dice.chance(60) ? read(writer, type, 0) : "";
        return known.empty() ? construction(writer, type, 0) : known;
    }
    std::string const general = general_expression(writer, type, depth - 1);
    return general.empty() ? construction(writer, type, depth - 1) : general;
}

std::string initializer(Writer& writer, TypePointer const& type, int depth)
{
    if (type->shape == Shape::option && writer.dice.chance(15)) {
        return "null";
    }
    if (type->shape == Shape::result && writer.dice.chance(50)) {
        return writer.dice.chance(50) ? fill("Ok(@)", {expression(writer, type->parts[0], depth)})
                                      : fill("Err(@)", {error_value(writer)});
    }
    if (type->shape == Shape::dyn && writer.dice.chance(70)) {
        auto const path =
            pick_path(writer, [&](Path const& each) { return writer.is_counter(each.type()); });
        return path ? spell(writer, *path, depth)
                    : expression(writer, writer.dice.pick(writer.family.records), depth);
    }
    return expression(writer, type, depth);
}

std::string match_on(Writer& writer, std::string const& subject, TypePointer const& type,
                     std::function<std::string()> const& arm)
{
    auto const patterns = patterns_for(writer, type);
    Texts arms;
    if (writer.expressions_left > 0 && writer.dice.chance(20)) {
        Nested const nested(writer);
        std::string const pattern = patterns[0]();
        writer.context.returns = nullptr;
        writer.context.in_loop = false;
        writer.context.may_wait = false;
        arms.push_back(fill("| @ when @ => @", {pattern, condition(writer, 2), arm()}));
    }
    for (auto const& pattern : patterns) {
        Nested const nested(writer);
        arms.push_back(fill("| @ => @", {pattern(), arm()}));
    }
    return fill("match @ @", {subject, block(arms)});
}

} // namespace janus::oracle
