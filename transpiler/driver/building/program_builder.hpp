//! From generated C++ to a program that can be run: compiles the modules that are not in the build
//! cache, side by side, and links them with the runtime. Driver only; several processes may build
//! at once.
#pragma once

#include "driver/building/build_cache.hpp"
#include "driver/building/generated_file.hpp"
#include "driver/building/inputs.hpp"
#include "driver/building/process.hpp"
#include "driver/building/toolchain.hpp"

#include <optional>
#include <string>
#include <vector>

namespace janus::driver {

struct BuiltProgram {
    std::optional<Executable> executable; // none if it could not be built
    std::string entry;                    // its name in the cache; empty if it is not to be reused
    Inputs headers;                       // of `use cpp`, as far as they are known
    std::string messages;                 // for standard error, whole lines
};

/// `include_folders` are for the headers of `use cpp`. If the cache is of no use, whatever is wrong
/// with it, the program is built without.
[[nodiscard]] BuiltProgram build_program(Toolchain const& toolchain, BuildCache const& cache,
                                         std::vector<GeneratedFile> const& files,
                                         std::vector<std::string> const& include_folders);

/// The program of a cache entry, if that is still there.
[[nodiscard]] std::optional<Executable> cached_program(BuildCache const& cache,
                                                       std::string const& entry);

} // namespace janus::driver
