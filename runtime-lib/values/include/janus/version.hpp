#pragma once
// The version of the runtime.

namespace janus {

/// The release number that `--version` prints.
inline constexpr char const* version = "0.3.0";

} // namespace janus
