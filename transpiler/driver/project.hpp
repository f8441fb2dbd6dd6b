//! The `[project]` table of janus.toml, which lets commands work without file names. The other keys
//! of that file are options of the running program, of which janusc needs `store`. Driver only.
#pragma once

#include "driver/building/runtime_components.hpp"

#include <filesystem>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

namespace janus::driver {

/// Paths are relative to the folder of janus.toml.
struct Project {
    std::string name;                     ///< The name of the executable; may be empty.
    std::string entry;                    ///< The file with `main`.
    std::vector<std::string> imports;     ///< Searched after the folders given with `-I`.
    std::optional<Components> components; ///< What `janusc build` links.
    bool is_canonical = false;            ///< Old forms cause a warning.
};

/// A mistake in janus.toml. The message names the line, and never quotes a value, because the file
/// may contain a password.
struct ProjectError : std::runtime_error {
    using std::runtime_error::runtime_error;
};

/// Reads janus.toml in a folder, by default the working folder. Returns nothing if there is no such
/// file or it has no `[project]` table. Throws ProjectError.
[[nodiscard]] std::optional<Project> read_project(std::filesystem::path const& folder = {});

/// Returns the store that a program would find in its configuration file, which is janus.toml
/// unless JANUS_CONFIG names another. Returns an empty string for none. Throws ProjectError.
[[nodiscard]] std::string read_configured_store();

} // namespace janus::driver
