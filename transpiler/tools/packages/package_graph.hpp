//! Follows `[dependencies]` from one janus.toml to all packages of a program. A name stands for one
//! package in the whole program, because stored names begin with it.
#pragma once

#include "driver/project.hpp"

#include <functional>

namespace janus::driver {

/// A copy of the committed files of a repository. Both paths are absolute.
struct CopiedRepository {
    std::filesystem::path copy;
    std::filesystem::path original;
};

struct PackageSearch {
    /// If this is false, a commit that has not been fetched is an error.
    bool may_fetch = true;
    /// If set, it is called before the janus.toml of a dependency is read or found to be missing.
    std::function<void(std::string const& file)> on_manifest = {};
    /// If the project is in this copy, the original supplies the paths that were not committed.
    std::optional<CopiedRepository> repository = {};
};

/// Returns the project of `folder` and its packages. Reports each fetch on standard error. Throws
/// ProjectError, also for a cycle and for two sources of one package.
[[nodiscard]] Packages find_packages(Project const& project, std::filesystem::path const& folder,
                                     PackageSearch const& search = {});

} // namespace janus::driver
