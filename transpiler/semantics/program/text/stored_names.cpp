// Builds stored names from the paths of modules, and from `@name` and `@was`.

#include "semantics/program/text/stored_names.hpp"

#include <fmt/format.h>

namespace janus::semantics {

std::string declared_name(Entity const& entity)
{
    return (entity.module ? entity.module->path + "." : "") + std::string(entity.name);
}

std::vector<std::string> wire_names_of(Variants const& message)
{
    std::string declared = declared_name(message);
    std::ranges::replace(declared, '/', '.');
    std::vector<std::string> names{message.stored_name.empty() ? declared
                                                               : std::string(message.stored_name)};
    names.insert(names.end(), message.former_names.begin(), message.former_names.end());
    return names;
}

std::string stored_name_of_error(Variants const& error)
{
    if (!error.stored_name.empty()) {
        return std::string(error.stored_name);
    }
    std::string name = fmt::format("{}.{}{}", error.module->path, error.prefix, error.name);
    std::ranges::replace(name, '/', '.');
    return name;
}

std::string_view stored_name_of_old_field(Actor const& grain, std::string_view name)
{
    auto const field = std::ranges::find(grain.state, name, &Field::name);
    return field == grain.state.end() ? name : stored_name_of(*field);
}

} // namespace janus::semantics
