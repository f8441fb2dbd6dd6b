//! The tables of janus.toml, which describe a project or a package. The other keys of that file are
//! options of the running program, of which janusc needs `store`.
#pragma once

#include "build/runtime_components.hpp"
#include "driver/native/manifest_keys.hpp"

#include <filesystem>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

namespace janus::driver {

inline constexpr char const* project_file = "janus.toml";

struct GitCommit {
    std::string url;    ///< It has no credentials.
    std::string commit; ///< The full hash, in lower case.
};

/// An entry of `[dependencies]`.
struct Dependency {
    std::string name;
    std::string place; ///< The file and line of the entry.
    std::optional<GitCommit> git = {};
    std::string folder = "."; ///< With `git`, it is relative to the top of the repository.
    bool overrides = false;   ///< Replaces what the dependencies ask for under this name.
};

/// Paths are relative to the folder of janus.toml.
struct Project {
    std::string name;                     ///< Of the package, or of the executable if not empty.
    std::string entry;                    ///< The file with `main`.
    std::vector<std::string> imports;     ///< Searched after the folders given with `-I`.
    std::vector<std::string> clients;     ///< The files that `run` and `build` generate.
    std::optional<Components> components; ///< What `janusc build` links.
    bool is_package = false;              ///< The table is `[package]`.
    bool names_store = false;             ///< The file has the option `store`.
    NativeCode native;
    std::vector<Dependency> dependencies;
};

/// A mistake in janus.toml, or something missing that it names. The message names the line, and
/// never quotes an invalid value, because the file may contain a password.
struct ProjectError : std::runtime_error {
    using std::runtime_error::runtime_error;
};

/// Reads janus.toml in a folder, by default the working folder. Returns nothing if there is no such
/// file or it has neither `[project]` nor `[package]`. Throws ProjectError.
[[nodiscard]] std::optional<Project> read_project(std::filesystem::path const& folder = {},
                                                  std::string const& shown_name = project_file);

/// Calls `read_project`, and also throws ProjectError if there is no project.
[[nodiscard]] Project require_project(std::filesystem::path const& folder);

/// Returns the store that a program would find in its configuration file, which is janus.toml
/// unless JANUS_CONFIG names another. Returns an empty string for none. Throws ProjectError.
[[nodiscard]] std::string read_configured_store();

} // namespace janus::driver
