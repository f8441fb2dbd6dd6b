#pragma once
// Recognises the options of components that are not linked. Each component lists its options in its
// file `options.def`, and the build gathers these files into the core.

#include <span>
#include <string_view>
#include <vector>

#include "node/component.hpp"

namespace janus::detail {

/// An entry of `options.def`.
struct OwnedOption {
    /// An option with its dashes, or an environment variable of another product, which only causes
    /// a warning.
    std::string_view name;
    /// The field of `Options`. It is empty for an option that exists only on the command line.
    std::string_view field = {};
    /// Returns whether the field asks for something that needs the component.
    bool (*is_set)(Options const& options) = nullptr;
    /// A value that asks for nothing, and is therefore accepted in the environment and janus.toml.
    std::string_view neutral_value = {};
    /// Whether any value is accepted in the environment.
    bool ignores_variable = false;
    std::string_view component = {}; ///< The build fills it in.
};

/// Gives `field` and `is_set` for a field that needs the component unless it has its default.
#define JANUS_OPTION_FIELD(path) \
    #path, [](Options const& options) { return options.path != Options().path; }

/// Returns the entries of all components. The build generates this function.
std::vector<OwnedOption> owned_options();

/// Returns the entries of the components that are not among `present`.
std::vector<OwnedOption> absent_options(std::span<Component const> present = linked_components());

/// Throws ComponentError if `options` sets the field of one of the `absent` options.
void refuse_absent_fields(std::span<OwnedOption const> absent, Options const& options);

/// Logs a warning about each of the `absent` environment variables that is set.
void warn_about_absent_variables(std::span<OwnedOption const> absent, Log& log);

} // namespace janus::detail
