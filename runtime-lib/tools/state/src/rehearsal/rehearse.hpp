#pragma once
// Conducts `janusc test --upgrade-from`, once janusc has built both versions.

#include <span>
#include <string>

namespace janus::tool {

/// Returns the exit code, or throws. The words are FOLDER PROGRAM SCHEMAS for the old and for the
/// new version, then pairs of an option and its value, then `--` and the programs' arguments.
/// JANUS_STORE names the real store to check, if any.
int rehearse(std::span<std::string const> words);

} // namespace janus::tool
