//! The generated C++ of a program, and which of its files a source depends on. Pure.
#pragma once

#include <string>
#include <vector>

namespace janus::driver {

struct GeneratedFile {
    std::string name; // "chat/room.jan.hpp": path below the output folder
    std::string text;
};

/// `source` and those of `files` that it includes, directly or not.
[[nodiscard]] std::vector<GeneratedFile const*> included_files(
    GeneratedFile const& source, std::vector<GeneratedFile> const& files);

} // namespace janus::driver
