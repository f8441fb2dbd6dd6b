#include "semantics/program/text/stored_spelling.hpp"

#include "semantics/program/anonymous_struct.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>

namespace janus::semantics {

namespace {

std::string dotted_type_name(Module const* owner, std::string_view declared)
{
    std::string name = (owner ? owner->path + "." : "") + std::string(declared);
    std::ranges::replace(name, '/', '.');
    return name;
}

std::string dotted_type_name(Entity const& entity)
{
    return dotted_type_name(entity.module, entity.name);
}

Module const* module_of_unique(Program const& program, TypeRef type)
{
    for (Module const& owner : program.module_storage) {
        for (auto const& declared : owner.declarations) {
            if (declared.unique && declared.unique->number == type->number) {
                return &owner;
            }
        }
    }
    return nullptr;
}

} // namespace

std::string stored_spelling(Program const& program, TypeRef type)
{
    std::vector<std::string> parts;
    for (TypeRef const argument : type->arguments) {
        parts.push_back(stored_spelling(program, argument));
    }
    std::string const arguments = parts.empty() ? "" : fmt::format("[{}]", fmt::join(parts, ", "));
    switch (type->kind) {
    case TypeKind::isize:
        return "i64";
    case TypeKind::usize:
        return "u64";
    case TypeKind::option:
        return '?' + parts[0];
    case TypeKind::result:
        return fmt::format("({} ! {})", parts[0], parts[1]);
    case TypeKind::tuple:
        return fmt::format("({})", fmt::join(parts, ", "));
    case TypeKind::array:
        return fmt::format("[{}]{}", type->number, parts[0]);
    case TypeKind::structure:
        if (is_anonymous_struct(type)) {
            return fmt::format("{}{}{}", type->structure->prefix, type->structure->name, arguments);
        }
        return type->structure->builtin && type->structure->name == "List"
                   ? arguments
                   : dotted_type_name(*type->structure) + arguments;
    case TypeKind::variants:
        return type->variants->stored_name.empty()
                   ? dotted_type_name(*type->variants) + arguments
                   : std::string(type->variants->stored_name) + arguments;
    case TypeKind::unique:
        return dotted_type_name(module_of_unique(program, type), type->name);
    default:
        return to_string(type);
    }
}

std::map<std::string, TypeRef> arguments_of(Program const& program, TypeParameter const& parameter)
{
    std::map<std::string, TypeRef> sorted;
    for (auto [at, end] = program.type_arguments.equal_range(parameter.type); at != end; ++at) {
        sorted[stored_spelling(program, at->second)] = at->second;
    }
    return sorted;
}

} // namespace janus::semantics
