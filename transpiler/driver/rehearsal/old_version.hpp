//! Finds the sources that `--upgrade-from` names.
#pragma once

#include "driver/loader.hpp"

#include <filesystem>
#include <stdexcept>

namespace janus::driver {

/// The message says why the old version cannot be found, and what to do.
struct OldVersionError : std::runtime_error {
    using std::runtime_error::runtime_error;
};

/// Returns the working folder of the old version, and makes the paths in `load` name its files.
/// `reference` is a folder, or else a git revision, whose files are copied into the empty folder
/// `scratch`. The repository is only read. Throws OldVersionError.
[[nodiscard]] std::filesystem::path find_old_version(std::string const& reference,
                                                     std::filesystem::path const& scratch,
                                                     LoadOptions& load);

} // namespace janus::driver
