//! Replaces a folder on the command line with the sources that it stands for. Driver only.
#pragma once

#include "driver/loader.hpp"

#include <optional>
#include <string>

namespace janus::driver {

/// Replaces each folder among `options.files` with the Janus files below it, in alphabetical order
/// and without hidden files and folders. If only folders are named and no module root is given, the
/// innermost folder that contains all files becomes the module root. Returns an error message if a
/// folder cannot be read or has no Janus file.
[[nodiscard]] std::optional<std::string> expand_folders(LoadOptions& options);

} // namespace janus::driver
