// Changes of variables. While the operands of a change are written, its place is the target, so
// their own effects tend to grow, shrink, replace or copy a collection that contains the place.
#include "writer.hpp"

namespace janus::oracle {

namespace {

std::string list_mutation(Writer& writer, Path const& list, int depth)
{
    auto const receiver = [&] { return spell(writer, list, depth); };
    auto const element = [&] { return initializer(writer, list.type()->parts[0], depth); };
    switch (writer.dice.roll(10)) {
    case 0:
        return fill("@.insert(0, @)", {receiver(), element()});
    case 1:
        return fill("@.extend(@)", {receiver(), expression(writer, list.type(), depth)});
    case 2:
    case 6:
        // The list grows by enough to move to new storage.
        return fill("@.extend(@ ++ @ ++ @)",
                    {receiver(), spell(writer, list, 0), construction(writer, list.type(), 0),
                     spell(writer, list, 0)});
    case 3:
    case 4:
        // Few lists become empty, because most indexes are then out of bounds.
        return fill("_ = @.@ when @.len > @",
                    {receiver(), writer.dice.one_of({"pop()", "remove(0)"}), spell(writer, list, 0),
                     writer.dice.chance(85) ? "1" : "0"});
    case 5:
        return receiver() + (writer.dice.chance(85) ? ".reverse()" : ".clear()");
    default:
        return fill("@.push(@)", {receiver(), element()});
    }
}

std::string map_mutation(Writer& writer, Path const& map, int depth)
{
    Types const& parts = map.type()->parts;
    std::string const receiver = spell(writer, map, depth);
    std::string const key = map_key(parts[0], writer.dice.roll(8));
    if (writer.dice.chance(20)) {
        return fill("_ = @.remove(@)", {receiver, key});
    }
    return fill(writer.dice.one_of({"@[@] = @", "@.set(@, @)"}),
                {receiver, key, initializer(writer, parts[1], depth)});
}

std::string cell_mutation(Writer& writer, Path const& cell, int depth)
{
    std::string const form = is_borrowable(cell) && writer.dice.chance(40) ? "put_bound(&mut @, @)"
                             : writer.features.dyn && is_borrowable(cell)  ? "put_dyn(@, @)"
                                                                           : "@.put(@)";
    return fill(form,
                {spell(writer, cell, depth), expression(writer, cell.type()->argument, depth)});
}

std::string counter_mutation(Writer& writer, Path const& counter, int depth)
{
    return fill("@.@(@)",
                {spell(writer, counter, depth), writer.dice.one_of({"bump", "bump", "bump_twice"}),
                 expression(writer, integer_type(), depth)});
}

/// May write a change that only the type of the path has.
std::string specific_mutation(Writer& writer, Path const& path, int depth)
{
    TypePointer const& type = path.type();
    if ((type->shape == Shape::dyn || writer.is_counter(type)) && writer.dice.chance(60)) {
        return counter_mutation(writer, path, depth);
    }
    switch (type->shape) {
    case Shape::list:
        return list_mutation(writer, path, depth);
    case Shape::map:
        return map_mutation(writer, path, depth);
    case Shape::integer:
        return fill("@ @= @ % 5", {spell(writer, path, depth),
                                   writer.dice.one_of({"+", "+", "+", "^", "^", "*", "-"}),
                                   expression(writer, type, depth)});
    case Shape::option:
        if (type->parts[0]->shape != Shape::list) {
            return "";
        }
        return fill("@?.push(@)", {spell(writer, path, depth),
                                   expression(writer, type->parts[0]->parts[0], depth)});
    case Shape::string:
        return fill("@ += @", {spell(writer, path, depth), expression(writer, type, depth)});
    default:
        return type->declared_name == "Cell" ? cell_mutation(writer, path, depth) : "";
    }
}

/// May copy a container of the target into another variable. A copy of a list shares its storage
/// with the original, so it shows a write through a reference that was taken too early.
std::string copy_of_container(Writer& writer)
{
    Path const original = pick_container(writer, *writer.context.target);
    auto const copy = pick_path(writer, [&](Path const& path) {
        return is_assignable(path) && same(path.type(), original.type()) &&
               !overlap(path.variable.roots, original.variable.roots);
    });
    return copy ? fill("@ = @", {spell(writer, *copy, 0), spell(writer, original, 0)}) : "";
}

} // namespace

std::string assignment(Writer& writer, Path const& path, int depth)
{
    std::string const place = spell(writer, path, depth);
    if (auto const other = pick_path(writer, is_assignable); other && writer.dice.chance(10)) {
        return fill("(@, @) = (@, @)",
                    {place, spell(writer, *other, depth), expression(writer, path.type(), depth),
                     expression(writer, other->type(), depth)});
    }
    // The interpreter copies the trait objects in an argument, which the language shares.
    if (path.type()->shape == Shape::list && writer.dice.chance(50) && is_plain(path.type())) {
        return fill(
            writer.dice.one_of({"@ = @ ++ [@]", "@ = with_item(@, @)"}),
            {place, spell(writer, path, 0), expression(writer, path.type()->parts[0], depth)});
    }
    // An arbitrary expression would too often be the place itself.
    return fill("@ = @", {place, writer.dice.chance(50) ? construction(writer, path.type(), depth)
                                                        : initializer(writer, path.type(), depth)});
}

std::string mutation(Writer& writer, Path const& path, int depth)
{
    Nested const nested(writer);
    writer.context.target = path;
    std::string text;
    if (depth > 0 && writer.dice.chance(30)) {
        text = new_call(writer, unit_type(), depth - 1, path);
    }
    if (text.empty() && writer.dice.chance(80)) {
        text = specific_mutation(writer, path, depth);
    }
    if (!text.empty()) {
        return text;
    }
    if (!is_assignable(path)) {
        return counter_mutation(writer, path, depth);
    }
    return assignment(writer, path, depth);
}

std::string growth_around(Writer& writer, Path const& lent)
{
    Path const list = pick_container(writer, lent);
    if (list.steps.size() == lent.steps.size() || list.type()->shape != Shape::list ||
        !is_assignable(list) || !is_capturable(list.variable)) {
        return "";
    }
    Nested const nested(writer);
    hide(writer.context, list.variable.roots);
    std::erase_if(writer.context.scope, std::not_fn(is_capturable));
    return fill("for _ in 0..4 do @.push(@) end",
                {spell(writer, list, 0), expression(writer, list.type()->parts[0], 0)});
}

std::string effect(Writer& writer, TypePointer const& type, int depth)
{
    std::optional<Path> const target = writer.context.target;
    bool const aimed = target && is_mutable(*target) && writer.dice.chance(85);
    std::optional<Path> const path =
        aimed ? pick_container(writer, *target) : pick_path(writer, is_mutable);
    if (!path) {
        return "";
    }
    if (aimed && path->steps.size() < target->steps.size() && path->type()->shape == Shape::list &&
        is_borrowable(*path) && writer.dice.chance(50)) {
        return fill("@(&mut @, @)", {writer.dice.one_of({"grow", "grow", "renew"}),
                                     spell(writer, *path, 0), expression(writer, type, depth - 1)});
    }
    if (writer.dice.chance(40)) {
        if (std::string call = new_call(writer, type, depth, path); !call.empty()) {
            return call;
        }
    }
    std::string change = aimed && writer.dice.chance(30) ? copy_of_container(writer) : "";
    if (change.empty()) {
        change = mutation(writer, *path, depth > 0 && writer.dice.chance(30) ? depth : 0);
    }
    std::string const pause = writer.context.may_wait && writer.dice.chance(50) ? "pause()" : "";
    return fill("(@)", {block({change, pause, expression(writer, type, depth - 1)})});
}

} // namespace janus::oracle
