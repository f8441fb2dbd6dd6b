// Expressions for integers, booleans and strings.
#include "writer.hpp"

namespace janus::oracle {

namespace {

bool is_signed(TypePointer const& integer)
{
    return integer->name[0] == 'i';
}

std::string arithmetic(Writer& writer, TypePointer const& type, int depth)
{
    Dice& dice = writer.dice;
    std::string const left = expression(writer, type, depth);
    // Most results are made to fit, because a program that panics at once shows little.
    bool const tame = dice.chance(93);
    auto const small = [&](std::string const& operand, char const* bound) {
        return tame ? fill("(@ % @)", {operand, bound}) : operand;
    };
    auto const right = [&] { return expression(writer, type, depth); };
    switch (dice.roll(10)) {
    case 0:
    case 1:
    case 2:
        return fill("(@ + @)", {small(left, "50"), small(right(), "50")});
    case 3:
        return fill(is_signed(type) ? "(@ - @)" : "(@ + 50 - @)",
                    {small(left, "50"), small(right(), "50")});
    case 4:
        return fill("(@ * @)", {small(left, "11"), small(right(), "11")});
    case 5:
        return fill("(@ @ @)", {left, dice.one_of({"/", "%"}),
                                tame ? std::to_string(1 + dice.roll(30)) : right()});
    case 6:
        return fill("(@ @ @)", {left, dice.one_of({"&", "|", "^"}), right()});
    case 7:
        return fill("(@ @ @)", {left, dice.one_of({"<<", ">>"}), dice.digits(tame ? 7 : 70)});
    case 8:
        return fill("@(@, @)", {dice.one_of({"min", "max"}), left, right()});
    default:
        return fill("(@ ** @)", {small(left, "4"), dice.digits(4)});
    }
}

std::string integer_operation(Writer& writer, TypePointer const& type, int depth)
{
    switch (writer.dice.roll(8)) {
    case 0:
        return fill("((@ % 50 + 50) as @)",
                    {expression(writer, random_integer_type(writer.dice), depth), type->name});
    case 1:
        return fill(is_signed(type) ? writer.dice.one_of({"(-(@ % 100))", "abs(@ % 100)", "(~@)"})
                                    : "(~@)",
                    {expression(writer, type, depth)});
    default:
        return arithmetic(writer, type, depth);
    }
}

std::string string_operation(Writer& writer, int depth)
{
    auto const text = [&] { return expression(writer, string_type(), depth); };
    switch (writer.dice.roll(6)) {
    case 0:
    case 1:
        return fill("(@ ++ @)", {text(), text()});
    case 2:
        return expression(writer, random_integer_type(writer.dice), 0) + ".to_string()";
    case 3:
        return fill("@.@", {text(), writer.dice.one_of({"to_upper()", "to_lower()", "repeat(2)"})});
    default: {
        auto const path = pick_path(
            writer, [](Path const& each) { return each.steps.empty() && is_plain(each.type()); });
        return path ? fill("$\"<{@}>\"", {path->variable.name}) : text();
    }
    }
}

std::string comparison(Writer& writer, int depth)
{
    Dice& dice = writer.dice;
    if (dice.chance(15)) {
        return fill(dice.one_of({"(@ and @)", "(@ or @)", "(@ and not @)"}),
                    {condition(writer, depth), condition(writer, depth)});
    }
    TypePointer type = writer.any_type();
    if (!is_plain(type)) {
        type = integer_type();
    }
    bool const ordered = type->shape == Shape::integer || type->shape == Shape::string;
    return fill("(@ @ @)", {expression(writer, type, depth),
                            ordered ? dice.one_of({"==", "!=", "<", "<=", ">", ">="})
                                    : dice.one_of({"==", "!="}),
                            expression(writer, type, depth)});
}

} // namespace

std::string scalar_literal(Writer& writer, TypePointer const& type)
{
    Dice& dice = writer.dice;
    if (type->shape == Shape::boolean) {
        return dice.one_of({"true", "false"});
    }
    // The long text does not fit into a string object, so AddressSanitizer watches over it.
    if (type->shape == Shape::string) {
        return fill("\"@\"", {dice.one_of({"", "a", "bc", "Def", "x y", "oak",
                                           "a text that is stored on the heap"})});
    }
    std::string const digits = dice.digits(dice.chance(90) ? 20 : 127);
    std::string const literal = digits + (type->name == "i64" ? "" : type->name);
    return is_signed(type) && dice.chance(20) ? "(-" + literal + ")" : literal;
}

std::string scalar_operation(Writer& writer, TypePointer const& type, int depth)
{
    if (type->shape == Shape::integer) {
        return integer_operation(writer, type, depth);
    }
    return type->shape == Shape::string ? string_operation(writer, depth)
                                        : comparison(writer, depth);
}

std::string condition(Writer& writer, int depth)
{
    return expression(writer, boolean_type(), depth);
}

std::string map_key(TypePointer const& type, std::size_t number)
{
    std::string const digits = std::to_string(number);
    return type->shape == Shape::string ? "\"k" + digits + "\"" : digits + type->name;
}

} // namespace janus::oracle
