//! The runtime's headers, precompiled once for all quick builds. An installation includes them. For
//! another compiler or other flags, they are built in the build cache. With clang, an object file
//! also provides the code of the templates that most programs use.
#pragma once

#include "build/build_cache.hpp"
#include "build/process.hpp"
#include "build/toolchain.hpp"

namespace janus::driver {

/// The flags for building with a precompiled header. Without one, builds are only slower.
struct PrecompiledHeader {
    Words compile_flags; // empty if there is no precompiled header
    Words link_flags; // link the runtime, and the code that `compile_flags` leaves out of objects
};

/// Returns the flags for the precompiled header, which is built in `work` if none exists yet.
[[nodiscard]] PrecompiledHeader find_precompiled_header(Toolchain const& toolchain,
                                                        BuildCache const& cache,
                                                        std::filesystem::path const& work);

/// Marks the header as unusable, so that the next build makes a new one. A header stops working
/// when the system's headers are updated, for example.
void discard_precompiled_header(Toolchain const& toolchain, BuildCache const& cache);

/// Builds the precompiled header of the installation. Returns the error output, or the empty
/// string. Throws std::filesystem::filesystem_error if the installation cannot be written.
[[nodiscard]] std::string install_precompiled_header(Toolchain const& toolchain);

} // namespace janus::driver
