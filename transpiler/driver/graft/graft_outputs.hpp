//! Compiles the grafts of a program to object files, for janusc's own builds and for CMake.
#pragma once

#include "build/build_cache.hpp"
#include "driver/compile.hpp"

namespace janus::driver {

/// The object files of a program's grafts, which exist as long as this value does. They have only
/// the functions in use, so the others need not compile.
class GraftObjects {
public:
    /// Compiles the grafts of a checked program, and reports Zig's errors to `result`.
    GraftObjects(Result& result, BuildCache const& cache);

    [[nodiscard]] std::vector<std::filesystem::path> const& files() const { return files_; }

private:
    std::optional<TemporaryFolder> folder_;
    std::vector<std::filesystem::path> files_;
};

/// Returns the graft of a Zig file, or an empty one if the program does not graft that file.
[[nodiscard]] Graft const& find_graft(Loaded const& program, std::string const& absolute_file);

/// Adds the object file of a graft to the generated files of its module, for a build system. A
/// function counts as used if its name appears in the sources of `program`.
void add_graft_object(Result& result, Graft const& graft, Loaded const& program);

/// Reports the grafts of the translated modules for which CMake has no rule yet.
void report_unknown_grafts(Result& result, std::filesystem::path const& out_folder);

} // namespace janus::driver
