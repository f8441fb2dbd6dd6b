// Statements that print the state of a program, so that a wrong value is noticed.
#include "writer.hpp"

namespace janus::oracle {

namespace {

std::string observe_parts(Writer& writer, std::string const& place, TypePointer const& type)
{
    Texts parts;
    for (std::size_t at = 0; at < type->parts.size(); ++at) {
        std::string const part = type->shape == Shape::record ? field_name(at) : std::to_string(at);
        parts.push_back(observation(writer, place + "." + part, type->parts[at]));
    }
    return join(parts, "\n");
}

std::string observe_function(Writer& writer, std::string const& place, TypePointer const& type)
{
    TypePointer const& result = type->parts.back();
    std::string const callee = writer.fresh("o");
    std::string const call = callee + (type->parts.size() == 1 ? "()" : "(1)");
    if (result->shape == Shape::unit) {
        return fill("let @ = @\n@", {callee, place, call});
    }
    std::string const name = writer.fresh("o");
    return fill("let @ = @\nlet @: @ = @\n@",
                {callee, place, name, result->name, call, observation(writer, name, result)});
}

} // namespace

std::string observation(Writer& writer, std::string const& place, TypePointer const& type)
{
    if (is_plain(type)) {
        return fill("println(\"@=\", @)", {place, place});
    }
    std::string const name = writer.fresh("o");
    auto const content = [&](TypePointer const& part) {
        return block({observation(writer, name, part)});
    };
    switch (type->shape) {
    case Shape::record:
    case Shape::tuple:
        return observe_parts(writer, place, type);
    case Shape::list:
        return fill("for @ in @ @", {name, place, content(type->parts[0])});
    case Shape::map:
        return fill("for _, @ in @ @", {name, place, content(type->parts[1])});
    case Shape::option:
        return fill("if let Some(@) = @ @", {name, place, content(type->parts[0])});
    case Shape::sum:
        return fill("if let .Just(@) = @ @", {name, place, content(type->argument)});
    case Shape::result:
        return fill("match @ @",
                    {place, block({fill("| Ok(@) => @", {name, content(type->parts[0])}),
                                   fill("| Err(@) => println(@)", {name, name})})});
    case Shape::function:
        return observe_function(writer, place, type);
    default:
        if (type->shape == Shape::dyn || type->is_counter) {
            return fill("println(\"@=\", @.total())", {place, place});
        }
        return fill("println(\"@\")", {place});
    }
}

std::string observe_scope(Writer& writer, std::size_t skipped)
{
    Texts texts;
    std::vector<Variable> const& scope = writer.context.scope;
    for (std::size_t at = skipped; at < scope.size(); ++at) {
        if (scope[at].access != Access::callback) {
            texts.push_back(observation(writer, scope[at].name, scope[at].type));
        }
    }
    return join(texts, "\n");
}

} // namespace janus::oracle
