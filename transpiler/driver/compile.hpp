//! Compiles Janus files to C++ text. A compilation reads only through the given FileSystem, has no
//! global state and prints nothing, so it is deterministic and several may run at once.
#pragma once

#include "build/generated_file.hpp"
#include "driver/loader.hpp"
#include "driver/options.hpp"

#include <memory>

namespace janus::driver {

struct Result {
    explicit Result(diagnostics::Policy policy) : diagnostics(std::move(policy)) {}

    Loaded loaded;
    std::unique_ptr<semantics::Program> program; // null if the files could not be loaded
    diagnostics::Diagnostics diagnostics;
    std::vector<GeneratedFile> generated; // header, then source, of each requested module

    /// Returns whether all files could be read and no error was reported.
    [[nodiscard]] bool ok() const { return loaded.unreadable.empty() && !diagnostics.has_errors(); }
};

/// Compiles the files, and records the user's errors in the result. The result is on the heap
/// because its parts point to each other.
[[nodiscard]] std::unique_ptr<Result> compile(source::FileSystem const& files,
                                              Options const& options);

} // namespace janus::driver
