//! Finds the sources that `--upgrade-from` names.
#pragma once

#include "driver/loader.hpp"
#include "packages/package_graph.hpp"

#include <filesystem>
#include <stdexcept>

namespace janus::driver {

/// The message says why the old version cannot be found, and what to do.
struct OldVersionError : std::runtime_error {
    using std::runtime_error::runtime_error;
};

struct OldVersion {
    std::filesystem::path folder;                    ///< Its working folder.
    std::optional<CopiedRepository> repository = {}; ///< Set for a git revision.
};

/// Finds the old version, and makes the paths in `load` name its files.
/// `reference` is a folder, or else a git revision, whose files are copied into the empty folder
/// `scratch`. The repository is only read. Throws OldVersionError.
[[nodiscard]] OldVersion find_old_version(std::string const& reference,
                                          std::filesystem::path const& scratch, LoadOptions& load);

} // namespace janus::driver
