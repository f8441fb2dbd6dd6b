// Patterns and loops for `&mut place`, `let … else`, and the operations that a type gets without
// declaring them.
#include "writer.hpp"

namespace janus::oracle {
namespace {

/// Writes a statement that copies, moves or replaces the storage of the place. It does not assign
/// to the place, because janusc would then refuse the next use of a name.
std::string disturbance_of(Writer& writer, Path const& path)
{
    Path const container = pick_container(writer, path);
    std::string const place = spell(writer, container, 0);
    if (container.type()->shape == Shape::list && writer.dice.chance(50)) {
        return fill("_ = @(&mut @, 0)", {writer.dice.one_of({"grow", "renew"}), place});
    }
    if (!is_plain(container.type())) {
        return "";
    }
    if (writer.dice.chance(20)) {
        return fill("overwrite(&mut @, @)", {place, construction(writer, container.type(), 0)});
    }
    return fill("defer println(\"copy \", @)", {place});
}

/// Writes a pattern for an option or a sum, in which `name` spells each part.
std::string refutable_pattern(Writer& writer, Type const& type,
                              std::function<std::string(TypePointer const&)> const& name)
{
    if (type.shape == Shape::option) {
        return fill("Some(@)", {name(type.parts[0])});
    }
    SumCase const chosen = writer.dice.pick(type.cases);
    Texts names;
    for (TypePointer const& part : chosen.payload) {
        names.push_back(name(part));
    }
    return names.empty() ? "." + chosen.name : fill(".@(@)", {chosen.name, join(names)});
}

bool has_cases(Path const& path)
{
    Shape const shape = path.type()->shape;
    return is_plain(path.type()) && (shape == Shape::option || shape == Shape::sum);
}

} // namespace

std::string borrowing_statement(Writer& writer, int depth)
{
    auto const path = pick_path(writer, [](Path const& each) {
        Shape const shape = each.type()->shape;
        return is_mutable(each) && is_assignable(each) && is_plain(each.type()) &&
               (has_cases(each) || shape == Shape::list || shape == Shape::map);
    });
    if (!path) {
        return "";
    }
    Nested const nested(writer);
    Type const& type = *path->type();
    std::string const subject = spell(writer, *path, depth);
    Texts body{disturbance_of(writer, *path)};
    hide(writer.context, path->variable.roots);
    std::size_t const outer = writer.context.scope.size();
    auto const name = [&](TypePointer const& part) {
        writer.context.scope.push_back(
            {writer.fresh("b"), part, Access::borrowed, path->variable.roots});
        return writer.context.scope.back().name;
    };
    std::string const pattern =
        has_cases(*path) ? refutable_pattern(writer, type, name)
        : type.shape == Shape::list
            ? name(type.parts[0])
            : fill("@, @", {writer.declare("i", type.parts[0]), name(type.parts[1])});
    if (writer.context.scope.size() > outer) {
        body.push_back(mutation(writer, {writer.context.scope.back()}, depth));
    }
    body.push_back(join(statements(writer, writer.dice.roll(2), depth), "\n"));
    body.push_back(observe_scope(writer, outer));
    if (!has_cases(*path)) {
        return fill("for @ in &mut @ @", {pattern, subject, block(body)});
    }
    switch (writer.dice.roll(3)) {
    case 0:
        return fill("if let @ = &mut @ @", {pattern, subject, block(body)});
    case 1:
        return fill("match &mut @ @",
                    {subject, block({fill("| @ => @", {pattern, block(body)}), "| _ => note(0)"})});
    default:
        body.insert(body.begin(), fill("let @ = &mut @ else break", {pattern, subject}));
        return "for _ in 0..<2 " + block(body);
    }
}

std::string let_else(Writer& writer, int depth)
{
    auto const path = pick_path(writer, has_cases);
    if (!path) {
        return "";
    }
    Nested const nested(writer);
    writer.context.in_loop = false;
    std::string const subject = spell_subject(writer, *path, depth);
    std::string const otherwise =
        block({observation(writer, path->variable.name, path->variable.type),
               writer.dice.one_of({"break", "continue"})});
    std::size_t const outer = writer.context.scope.size();
    std::string const pattern = refutable_pattern(
        writer, *path->type(), [&](TypePointer const& part) { return writer.declare("m", part); });
    return "for _ in 0..<2 " +
           block({fill("let @ = @ else @", {pattern, subject, otherwise}),
                  statements(writer, 1, depth)[0], observe_scope(writer, outer)});
}

std::string derived_operation(Writer& writer, int depth)
{
    Nested const nested(writer);
    TypePointer const part = random_scalar_type(writer.dice);
    switch (writer.dice.roll(3)) {
    case 0: {
        TypePointer const type = writer.dice.chance(50) ? cell_of(part) : maybe_of(part);
        return fill("println(compare(@, @))",
                    {expression(writer, type, depth), expression(writer, type, depth)});
    }
    case 1:
        return fill("println((@).map(Maybe.Just), Level.variants())",
                    {expression(writer, list_of(part), depth)});
    default:
        std::string const source = expression(writer, cell_of(part), depth);
        std::size_t const outer = writer.context.scope.size();
        writer.context.in_loop = true;
        return fill("for @ in (@) @",
                    {writer.declare("i", part), source,
                     block({statements(writer, 1, depth)[0], observe_scope(writer, outer)})});
    }
}

} // namespace janus::oracle
