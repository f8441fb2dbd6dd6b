#include "activation/types/type_names.hpp"

#include <set>

#include <fmt/format.h>

#include "activation/grain_host.hpp"
#include "wire/actor_types.hpp"

namespace janus::detail {

std::string type_name_clash()
{
    std::set<std::string_view> names;
    for (GrainType const* const type : program_grain_types()) {
        if (!names.insert(type->name).second) {
            return fmt::format("two grain types have the stored name '{}'; {}", type->name,
                               type->name.ends_with(']')
                                   ? "rename one of their type arguments"
                                   : "give one of them another name, with `@name` in Janus or "
                                     "`actor_traits::name` in C++");
        }
    }
    std::set<std::string_view> signatures;
    for (ActorType const* const type : actor_types(nullptr)) {
        if (!signatures.insert(type->signature).second) {
            return fmt::format("two actor types are known to other nodes as '{}'; rename one",
                               type->signature);
        }
    }
    return {};
}

GrainType const* type_known_as(GrainHost const& host, std::string_view name)
{
    GrainType const* renamed = nullptr;
    for (GrainType const* const type : host.types()) {
        if (type->name == name) {
            return type;
        }
        if (std::ranges::count(type->former_names, name) != 0) {
            renamed = type;
        }
    }
    for (GrainType const* const type : host.types()) {
        if (renamed == nullptr &&
            std::ranges::count(host.renames().later_names(*type), name) != 0) {
            renamed = type;
        }
    }
    return renamed;
}

std::vector<std::string> stored_names_of(GrainHost const& host, std::string_view name)
{
    GrainType const* const type = type_known_as(host, name);
    auto const later =
        type != nullptr ? host.renames().later_names(*type) : host.renames().later_names(name);
    auto const declared = type != nullptr ? declared_names_of(*type) : std::vector(1, name);
    std::vector<std::string> names(later.begin(), later.end());
    names.insert(names.end(), declared.begin(), declared.end());
    return names;
}

} // namespace janus::detail
