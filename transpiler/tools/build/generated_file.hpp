//! The generated C++ files of a program, and the includes between them.
#pragma once

#include <string>
#include <vector>

namespace janus::driver {

struct GeneratedFile {
    std::string name; // "chat/room.jan.hpp": path below the output folder
    std::string text;
    /// For a source file of a quick build, all the generated headers that it includes, with only
    /// the declarations that it needs. Empty for any other file.
    std::vector<GeneratedFile> reduced_headers = {};
};

/// Returns `source` and the elements of `files` that it includes, directly or indirectly.
[[nodiscard]] std::vector<GeneratedFile const*> included_files(
    GeneratedFile const& source, std::vector<GeneratedFile> const& files);

} // namespace janus::driver
