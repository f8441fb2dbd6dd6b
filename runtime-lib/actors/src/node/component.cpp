// Records what the linked code registers before `main`: its components, and the C++ functions that
// cannot be simulated.

#include "node/component.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include <janus/detail/node/not_simulable.hpp>

#include "values/never_destroyed.hpp"

namespace janus::detail {

namespace {

// What the linked code has registered before `main`.
struct Registrations {
    std::vector<Component> components;
    std::set<std::string_view> claimed;
    std::vector<std::string_view> not_simulable;
};

} // namespace

bool claim_registration(std::string_view component)
{
    return never_destroyed<Registrations>().claimed.insert(component).second;
}

void add_component(Component component)
{
    auto const rank = [](Component const& one) { return std::pair(one.level, one.name); };
    std::vector<Component>& list = never_destroyed<Registrations>().components;
    list.insert(std::ranges::upper_bound(list, rank(component), {}, rank), component);
}

std::span<Component const> linked_components()
{
    return never_destroyed<Registrations>().components;
}

void check_linked_program()
{
    for (Component const& component : linked_components()) {
        if (component.check_program != nullptr) {
            component.check_program();
        }
    }
}

std::string absent_component_message(std::string_view component)
{
    std::string const with_janusc =
        component == "sim"
            ? "Build it with `janusc build --sim`, or run `janusc test --sim`"
            : fmt::format("Add \"{}\" to `components = [...]` under [project] in janus.toml",
                          component);
    return fmt::format("needs the component '{0}', which this program was built without\n{1}. With "
                       "CMake, add {0} to COMPONENTS of janus_add_sources(), or link janus::{0}.",
                       component, with_janusc);
}

std::vector<std::string_view>& functions_not_simulable()
{
    return never_destroyed<Registrations>().not_simulable;
}

} // namespace janus::detail

namespace janus {

NotSimulable::NotSimulable(std::initializer_list<std::string_view> functions)
{
    std::vector<std::string_view>& all = detail::functions_not_simulable();
    all.insert(all.end(), functions);
}

} // namespace janus
