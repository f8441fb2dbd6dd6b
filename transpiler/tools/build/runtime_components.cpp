#include "build/runtime_components.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace janus::driver {

bool add_component(Components& components, std::string_view name)
{
    bool is_known = false;
    for (DeclaredComponent const& declared : declared_components()) {
        if (name == declared.name || name == "runtime") {
            is_known = true;
            components.emplace(declared.name);
            for (std::string_view const used : declared.uses) {
                components.emplace(used);
            }
        }
    }
    return is_known;
}

Components all_components()
{
    Components components;
    add_component(components, "runtime");
    return components;
}

Components minimal_components()
{
    Components components;
    add_component(components, "program");
    return components;
}

std::string component_list(Components const& components)
{
    return fmt::format("{}", fmt::join(components, ", "));
}

std::string unknown_component(std::string_view subject)
{
    return fmt::format("{} is not a component; choose among {}, or runtime for all of them",
                       subject, component_list(all_components()));
}

} // namespace janus::driver
