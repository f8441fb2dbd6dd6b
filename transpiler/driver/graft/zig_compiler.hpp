//! Runs Zig on a grafted file, and keeps the results in the build cache. Only a program that grafts
//! looks for Zig. Several processes may do so at once.
#pragma once

#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

namespace janus::driver {

/// Zig is missing, or has refused a file.
struct ZigError : std::runtime_error {
    ZigError(std::string const& message, std::string help_, std::string output_ = {})
        : std::runtime_error(message), help(std::move(help_)), output(std::move(output_))
    {}

    std::string help;
    std::string output; ///< What Zig has printed; may be empty.
};

/// A grafted file, with the files that it imports or embeds.
struct ZigSources {
    std::string root; ///< An absolute path.
    /// The content of each file by its absolute path, or nothing if the file is missing.
    std::map<std::string, std::optional<std::string>> files;
};

/// A function that an object file exports.
struct ZigEntry {
    std::string name; ///< In Zig.
    std::string symbol;
};

/// Reads a Zig file and the files that it needs from the disk.
[[nodiscard]] ZigSources read_zig_sources(std::string const& root);

/// Returns the output of templates/zig/describe.zig.in for the sources. Throws ZigError.
[[nodiscard]] std::string describe_zig(ZigSources const& sources);

/// Returns the content of an object file with the entries. Throws ZigError.
[[nodiscard]] std::string compile_zig(ZigSources const& sources,
                                      std::vector<ZigEntry> const& entries);

} // namespace janus::driver
