#pragma once
// The optional components of the runtime that this program is linked with.

#include <span>
#include <string_view>

namespace janus::detail {

/// Describes a component to the code below it.
struct Component {
    /// The name of its folder and of its CMake target.
    std::string_view name;
};

/// Adds a component to `linked_components()`. Call it only from `JANUS_COMPONENT`.
void add_component(Component component);

/// Returns the linked components. The list is complete before any static variable of the program
/// is initialised, and any thread may read it.
std::span<Component const> linked_components();

} // namespace janus::detail

/// Begins the function that registers a component when the program starts. A linker drops the
/// members of an archive that nothing refers to, so whoever links a component also passes
/// `-u janus_component_NAME`.
#define JANUS_COMPONENT(name) extern "C" [[gnu::constructor(200)]] void janus_component_##name()
