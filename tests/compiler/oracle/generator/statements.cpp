// Statements. The body of a loop or of a `match` tends to change what is being iterated or matched.
#include "writer.hpp"

namespace janus::oracle {

namespace {

/// Writes a block that changes the target or other variables, and then shows its own variables.
/// These are all but the first `outer` ones in scope, so they include what a pattern has bound.
Texts body_statements(Writer& writer, std::size_t outer, int depth)
{
    Nested const nested(writer);
    Texts body;
    if (writer.context.target && is_mutable(*writer.context.target) && writer.dice.chance(70)) {
        body.push_back(mutation(writer, pick_container(writer, *writer.context.target), 0));
    }
    if (body.empty() || (writer.expressions_left > 0 && writer.dice.chance(50))) {
        body.push_back(statements(writer, 1, depth)[0]);
    }
    body.push_back(observe_scope(writer, outer));
    return body;
}

std::string loop(Writer& writer, int depth)
{
    Nested const nested(writer);
    std::size_t outer = writer.context.scope.size();
    auto const path = pick_path(writer, writer.dice.chance(75) ? Shape::list : Shape::map);
    std::string head;
    Texts body;
    if (path && writer.dice.chance(75)) {
        std::string const collection = spell_subject(writer, *path, depth);
        outer = writer.context.scope.size();
        Texts names;
        for (TypePointer const& part : path->type()->parts) {
            names.push_back(writer.declare("i", part));
        }
        head = fill("for @ in @", {join(names), collection});
    } else if (writer.dice.chance(50)) {
        std::string const counter = writer.fresh("i");
        head = fill("var @ := 0\nwhile @ < @", {counter, counter, writer.dice.digits(5)});
        body.push_back(counter + " += 1");
    } else {
        head = fill("for @ in @@@", {writer.declare("i", integer_type()), writer.dice.digits(2),
                                     writer.dice.one_of({"..", "..<"}), writer.dice.digits(5)});
    }
    writer.context.in_loop = true;
    body.push_back(join(body_statements(writer, outer, depth), "\n"));
    return head + " " + block(body);
}

std::string branch(Writer& writer, int depth)
{
    std::string text;
    {
        Nested const nested(writer);
        auto const path = pick_path(writer, Shape::option);
        bool const unwraps = path && writer.dice.chance(70);
        std::string test =
            unwraps ? spell_subject(writer, *path, depth) : condition(writer, depth + 1);
        std::size_t const outer = writer.context.scope.size();
        if (unwraps) {
            test = fill("let Some(@) = @", {writer.declare("m", path->type()->parts[0]), test});
        }
        text = fill("if @ do@", {test, indented(body_statements(writer, outer, depth))});
    }
    if (writer.dice.chance(30)) {
        text += "else" + indented(body_statements(writer, writer.context.scope.size(), depth));
    }
    return text + "end";
}

/// May write a `match` over a variable, a field or an element.
std::string match_statement(Writer& writer, int depth)
{
    auto const path = pick_path(writer, [](Path const& each) {
        Shape const shape = each.type()->shape;
        return shape == Shape::sum || shape == Shape::option || shape == Shape::result ||
               shape == Shape::list;
    });
    if (!path) {
        return "";
    }
    Nested const nested(writer);
    std::string const subject = spell_subject(writer, *path, depth);
    std::size_t const outer = writer.context.scope.size();
    return match_on(writer, subject, path->type(),
                    [&] { return block(body_statements(writer, outer, depth)); });
}

/// May write a block with a `&mut` local, whose container changes between its uses.
std::string local_reference(Writer& writer, int depth)
{
    auto const path = pick_path(writer, is_borrowable);
    if (!path) {
        return "";
    }
    Nested const nested(writer);
    Variable const reference{writer.fresh("r"), path->type(), Access::borrowed,
                             path->variable.roots};
    Texts body{fill("let @ = &mut @", {reference.name, spell(writer, *path, depth)})};
    writer.context.scope.push_back(reference);
    body.push_back(mutation(writer, pick_container(writer, *path), 0));
    body.push_back(mutation(writer, {reference}, depth));
    body.push_back(observation(writer, reference.name, reference.type));
    return block(body);
}

/// May write a change of a variable. Sometimes a second variable is declared first, into which the
/// operands can copy a container of the changed place.
std::string change(Writer& writer, int depth)
{
    auto const path = pick_path(writer, is_mutable);
    if (!path) {
        return "";
    }
    std::string copy;
    if (Path const container = pick_container(writer, *path);
        container.type()->shape != Shape::unit && writer.dice.chance(25)) {
        copy = fill("var @: @ := @", {writer.declare("v", container.type(), Access::writing),
                                      container.type()->name, spell(writer, container, 0)});
    }
    return join({copy, mutation(writer, *path, depth)}, "\n");
}

/// May write a `break`, `continue`, `fail` or `return`.
std::string jump(Writer& writer)
{
    TypePointer const returns = writer.context.returns;
    std::string text;
    if (writer.context.in_loop) {
        text = writer.dice.one_of({"break", "continue"});
    } else if (!returns) {
        return "";
    } else if (returns->shape == Shape::result) {
        text = "fail " + error_value(writer);
    } else {
        text =
            returns->shape == Shape::unit ? "return" : "return " + expression(writer, returns, 1);
    }
    return fill("@ @ @", {text, writer.dice.one_of({"when", "unless"}), condition(writer, 2)});
}

std::string deferred(Writer& writer)
{
    Nested const nested(writer);
    writer.context.returns = nullptr;
    writer.context.in_loop = false;
    auto const path = pick_path(writer, is_mutable);
    if (path && writer.dice.chance(60)) {
        return "defer " + block({mutation(writer, *path, 0),
                                 observation(writer, path->variable.name, path->variable.type)});
    }
    return fill("defer println(\"deferred \", @)",
                {expression(writer, random_scalar_type(writer.dice), 1)});
}

/// May write a statement.
std::string statement(Writer& writer, int depth)
{
    switch (writer.dice.roll(depth > 0 && writer.expressions_left > 0 ? 30 : 10)) {
    case 0:
    case 1: {
        TypePointer const type = writer.any_type();
        return variable_declaration(
            writer, type, writer.dice.chance(60) ? Access::writing : Access::constant, depth);
    }
    case 2:
        return jump(writer);
    case 10:
    case 11:
        return loop(writer, depth - 1);
    case 12:
        return branch(writer, depth - 1);
    case 13:
        return match_statement(writer, depth - 1);
    case 14:
    case 15:
        return writer.features.closures ? closure_statement(writer, depth - 1) : "";
    case 16:
    case 17:
    case 18:
        return writer.features.local_references ? local_reference(writer, depth - 1) : "";
    case 19:
    case 20:
        return new_call(writer, unit_type(), depth - 1, pick_path(writer, is_mutable));
    case 21:
        return deferred(writer);
    case 22:
    case 23:
    case 24:
    case 25:
    case 26:
        return borrowing_statement(writer, depth - 1);
    case 27:
    case 28:
        return let_else(writer, depth - 1);
    case 29:
        return derived_operation(writer, depth - 1);
    default:
        return change(writer, depth);
    }
}

} // namespace

Texts statements(Writer& writer, std::size_t count, int depth)
{
    Texts texts;
    while (texts.size() < count) {
        if (std::string text = statement(writer, depth); !text.empty()) {
            texts.push_back(std::move(text));
        }
    }
    return texts;
}

std::string variable_declaration(Writer& writer, TypePointer const& type, Access access, int depth)
{
    // Janus takes a `let` of `void`, and a variable for a call without a result, for mistakes.
    if (type->shape == Shape::unit) {
        return fill("var @: void := ()", {writer.declare("v", type, Access::writing)});
    }
    std::string const initial = initializer(writer, type, depth);
    return fill(access == Access::writing ? "var @: @ := @" : "let @: @ = @",
                {writer.declare("v", type, access), type->name, initial});
}

} // namespace janus::oracle
