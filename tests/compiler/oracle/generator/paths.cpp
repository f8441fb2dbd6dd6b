// Chooses and spells variables, fields and elements.
#include "writer.hpp"

#include <algorithm>

namespace janus::oracle {

namespace {

constexpr std::size_t max_steps = 3;

void collect_paths(Path const& path, std::vector<Path>& paths)
{
    if (path.variable.access != Access::view || !path.steps.empty()) {
        paths.push_back(path);
    }
    Type const& type = *path.type();
    bool const has_parts = type.shape == Shape::record || type.shape == Shape::tuple ||
                           type.shape == Shape::list || type.shape == Shape::map;
    if (!has_parts || path.steps.size() == max_steps) {
        return;
    }
    for (std::size_t at = type.shape == Shape::map ? 1 : 0; at < type.parts.size(); ++at) {
        Path longer = path;
        longer.steps.emplace_back(at, type.parts[at]);
        collect_paths(longer, paths);
    }
}

/// Writes an index that is usually valid, after an optional change of a container.
std::string index_into(Writer& writer, Path const& container, int depth)
{
    Type const& type = *container.type();
    std::string index = type.shape == Shape::map ? map_key(type.parts[0], 0) : "0";
    if (type.shape == Shape::list && writer.dice.chance(30)) {
        index = spell(writer, container, 0) + ".len - 1";
    }
    if (depth <= 0 || writer.expressions_left <= 0 || !is_mutable(container) ||
        !writer.dice.chance(15)) {
        return index;
    }
    Nested const nested(writer);
    return fill("(@)",
                {block({mutation(writer, pick_container(writer, container), depth - 1), index})});
}

} // namespace

std::optional<Path> pick_path(Writer& writer, PathFilter const& accept)
{
    std::vector<Path> paths;
    for (Variable const& variable : writer.context.scope) {
        if (variable.access != Access::callback) {
            collect_paths({variable}, paths);
        }
    }
    std::vector<Path const*> weighted;
    std::optional<Path> const& target = writer.context.target;
    for (Path const& path : paths) {
        bool const near = target && overlap(target->variable.roots, path.variable.roots);
        if (accept(path)) {
            weighted.insert(weighted.end(), (1 + path.steps.size()) * (near ? 4 : 1), &path);
        }
    }
    if (weighted.empty()) {
        return std::nullopt;
    }
    return *writer.dice.pick(weighted);
}

std::optional<Path> pick_path(Writer& writer, Shape shape)
{
    return pick_path(writer, [&](Path const& path) { return path.type()->shape == shape; });
}

Path pick_container(Writer& writer, Path path)
{
    std::size_t const min_steps = path.variable.access == Access::view ? 1 : 0;
    if (path.steps.size() > min_steps && writer.dice.chance(80)) {
        path.steps.resize(min_steps + writer.dice.roll(path.steps.size() - min_steps));
    }
    return path;
}

std::string spell(Writer& writer, Path const& path, int depth)
{
    Path prefix{path.variable};
    std::string text = path.variable.name;
    for (auto const& step : path.steps) {
        if (prefix.type()->shape == Shape::record) {
            text += "." + field_name(step.first);
        } else if (prefix.type()->shape == Shape::tuple) {
            text += "." + std::to_string(step.first);
        } else {
            text += "[" + index_into(writer, prefix, depth) + "]";
        }
        prefix.steps.push_back(step);
    }
    return text;
}

std::string spell_subject(Writer& writer, Path const& path, int depth)
{
    writer.context.target = path;
    std::string const text = spell(writer, path, depth);
    // A `&dyn` that a loop or a pattern binds is not a copy, so its object must stay as it is.
    Type const& type = *path.type();
    TypePointer const content = type.parts.empty() ? type.argument : type.parts.back();
    if (content && content->shape == Shape::dyn) {
        hide(writer.context, path.variable.roots);
    }
    return text;
}

bool is_mutable(Path const& path)
{
    Access const access = path.variable.access;
    return access == Access::writing || access == Access::borrowed || access == Access::methods;
}

bool is_assignable(Path const& path)
{
    Access const access = path.variable.access;
    return access == Access::writing || access == Access::borrowed ||
           (access == Access::view && !path.steps.empty());
}

bool is_borrowable(Path const& path)
{
    TypePointer container = path.variable.type;
    for (auto const& step : path.steps) {
        if (container->shape == Shape::map) {
            return false;
        }
        container = step.second;
    }
    return is_assignable(path) && is_mutable(path);
}

bool is_capturable(Variable const& variable)
{
    return variable.access != Access::borrowed && variable.access != Access::view;
}

bool overlap(Roots const& left, Roots const& right)
{
    return std::ranges::any_of(left, [&](std::string const& root) { return right.contains(root); });
}

void hide(Context& context, Roots const& roots)
{
    std::erase_if(context.scope, [&](Variable const& variable) {
        return variable.access != Access::constant && overlap(variable.roots, roots);
    });
    if (context.target && overlap(context.target->variable.roots, roots)) {
        context.target.reset();
    }
}

} // namespace janus::oracle
