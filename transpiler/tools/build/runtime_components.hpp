//! The components of the runtime, as the CMake lists of runtime-lib declare them.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace janus::driver {

using Components = std::set<std::string>;

struct DeclaredComponent {
    std::string_view name;
    std::vector<std::string_view> uses; ///< The components that it uses, directly or not.
};

/// Returns all components. CMake generates this function.
[[nodiscard]] std::vector<DeclaredComponent> declared_components();

/// Adds a component and those that it uses, or all components for the name `runtime`. Returns false
/// if the name is unknown.
bool add_component(Components& components, std::string_view name);

/// Returns the names of all components.
[[nodiscard]] Components all_components();
/// Returns the components that every program with a `main` needs.
[[nodiscard]] Components minimal_components();

/// Returns the names, separated by commas.
[[nodiscard]] std::string component_list(Components const& components);
/// Returns the message that `subject` is not a component.
[[nodiscard]] std::string unknown_component(std::string_view subject);

} // namespace janus::driver
