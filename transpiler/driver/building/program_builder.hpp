//! Turns generated C++ into an executable. It compiles the modules that are not in the build cache
//! in parallel, and links them with the runtime. Several processes may build at once.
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
    std::optional<Executable> executable; // empty if the build failed
    std::string entry;    // the name of the cache entry; empty if it must not be reused
    Inputs headers;       // the known headers that `use cpp` brought in
    std::string messages; // whole lines for standard error
};

/// Builds the program. `include_folders` are searched for the headers of `use cpp`. If the cache is
/// unusable for any reason, the program is built without it.
[[nodiscard]] BuiltProgram build_program(Toolchain const& toolchain, BuildCache const& cache,
                                         std::vector<GeneratedFile> const& files,
                                         std::vector<std::string> const& include_folders);

/// Returns the executable of a cache entry, or nothing if the entry no longer exists.
[[nodiscard]] std::optional<Executable> cached_program(BuildCache const& cache,
                                                       std::string const& entry);

} // namespace janus::driver
