//! The runtime's headers, compiled once for all quick builds. An installation brings them along;
//! for another compiler or other flags they are made in the build cache. With clang they also hold
//! the code of the templates that most programs use, as an object file. Driver only.
#pragma once

#include "driver/building/build_cache.hpp"
#include "driver/building/jobs.hpp"
#include "driver/building/toolchain.hpp"

namespace janus::driver {

/// If there is none, programs build all the same, only slower.
struct PrecompiledHeader {
    Words compile_flags; // empty then
    Words link_flags;    // the runtime, with the code that objects compiled with these flags lack
};

/// Makes one in `work` if there is none yet.
[[nodiscard]] PrecompiledHeader find_precompiled_header(Toolchain const& toolchain,
                                                        BuildCache const& cache,
                                                        std::filesystem::path const& work);

/// It did not work, as happens when the system's headers are updated: the next build makes another.
void discard_precompiled_header(Toolchain const& toolchain, BuildCache const& cache);

/// Makes the installation's own. Gives what went wrong, or nothing. Throws
/// std::filesystem::filesystem_error if the installation cannot be written.
[[nodiscard]] std::string install_precompiled_header(Toolchain const& toolchain);

} // namespace janus::driver
