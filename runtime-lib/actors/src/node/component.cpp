#include "node/component.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include <janus/detail/node/not_simulable.hpp>

namespace janus::detail {

namespace {

std::vector<Component>& component_list()
{
    static auto& components = *new std::vector<Component>;
    return components;
}

} // namespace

bool claim_registration(std::string_view component)
{
    static auto& claimed = *new std::set<std::string_view>;
    return claimed.insert(component).second;
}

void add_component(Component component)
{
    auto const rank = [](Component const& one) { return std::pair(one.level, one.name); };
    std::vector<Component>& list = component_list();
    list.insert(std::ranges::upper_bound(list, rank(component), {}, rank), component);
}

std::span<Component const> linked_components()
{
    return component_list();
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
    return fmt::format("needs the component '{0}', which this program was built without\n"
                       "Add \"{0}\" to `components = [...]` under [project] in janus.toml. With "
                       "CMake, add {0} to COMPONENTS of janus_add_sources(), or link janus::{0}.",
                       component);
}

} // namespace janus::detail

namespace janus {

std::vector<std::string_view>& detail::functions_not_simulable()
{
    static auto& names = *new std::vector<std::string_view>;
    return names;
}

NotSimulable::NotSimulable(std::initializer_list<std::string_view> functions)
{
    std::vector<std::string_view>& all = detail::functions_not_simulable();
    all.insert(all.end(), functions);
}

} // namespace janus
