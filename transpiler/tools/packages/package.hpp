//! The packages of a program, as plain data. `package_graph.hpp` finds them.
#pragma once

#include <compare>
#include <string>
#include <vector>

namespace janus::driver {

/// A string from a janus.toml. It has been validated, so a message may quote it, unless it is the
/// definition of a macro.
struct ManifestValue {
    std::string text;
    std::string place; ///< Such as "../geo/janus.toml:4".

    friend auto operator<=>(ManifestValue const&, ManifestValue const&) = default;
};

using ManifestList = std::vector<ManifestValue>;

/// The C and C++ code that a janus.toml names.
struct NativeCode {
    ManifestList libraries; ///< A path if it has a slash, and otherwise a name such as "pq".
    ManifestList library_folders;
    ManifestList pkg_config;
    ManifestList include_folders;
    ManifestList sources;
    ManifestList defines;

    friend auto operator<=>(NativeCode const&, NativeCode const&) = default;
};

/// A package or a project. Its paths are absolute, or relative to the working folder.
struct Package {
    std::string name;   ///< The first part of each module's path. It is empty for a project.
    std::string folder; ///< Contains janus.toml.
    std::string entry;  ///< For a package, the file that `import NAME` reads.
    std::vector<std::string> dependencies; ///< The packages that its modules may import.
    NativeCode native;
    bool is_fetched = false; ///< Its files are a read-only copy of a git commit.

    friend auto operator<=>(Package const&, Package const&) = default;

    /// Returns the folder of the entry file, to which the paths of modules are relative.
    [[nodiscard]] std::string module_root() const;
};

/// The project or package that is being built, followed by all packages that it needs. Each comes
/// before its own dependencies. The list is empty if there is no janus.toml.
using Packages = std::vector<Package>;

/// Returns the package with this name, or null.
[[nodiscard]] Package const* find_package(Packages const& packages, std::string const& name);

/// Returns the package that the first part of a module path names, or null.
[[nodiscard]] Package const* package_of_module(Packages const& packages, std::string const& path);

/// Returns the module path of a file below the folder of a package, such as `geo/shapes`. The
/// result does not depend on where the package is, or on which project uses it.
[[nodiscard]] std::string module_path_in(Package const& package, std::string const& file,
                                         std::string const& working_folder);

} // namespace janus::driver
