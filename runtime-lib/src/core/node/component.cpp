#include "node/component.hpp"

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
    component_list().push_back(component);
}

std::span<Component const> linked_components()
{
    return component_list();
}

} // namespace janus::detail
