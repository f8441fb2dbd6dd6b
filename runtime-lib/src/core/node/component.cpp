#include "node/component.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace janus::detail {

namespace {

std::vector<Component>& component_list()
{
    static std::vector<Component> components;
    return components;
}

} // namespace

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

} // namespace janus::detail
