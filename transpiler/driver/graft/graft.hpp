//! Grafts: Zig files that a program imports. The loader turns each into a generated Janus module,
//! and a build adds one object file for it. See docs/internals/foreign-code.md.
//!
//! Zig's results are kept in the build cache, which several processes may fill at once. Only a
//! program with a graft looks for Zig.
#pragma once

#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/foreign.hpp"
#include "source/file_system.hpp"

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

/// Returns the content of an object file with the entries. Throws ZigError.
[[nodiscard]] std::string compile_zig(ZigSources const& sources,
                                      std::vector<ZigEntry> const& entries);

struct ZigInterface {
    std::string text; ///< The Janus source of the module.
    semantics::GraftFacts facts;
    std::vector<ZigEntry> entries; ///< The functions that Janus can call.
};

/// Returns the errors in Zig's output as the text of a note. janusc makes Zig describe a file's
/// declarations in the form of compile errors, and those are left out.
[[nodiscard]] std::string zig_errors_in(std::string const& output);

struct Graft {
    std::string module_path; ///< Such as "native/text.zig".
    source::Span span;       ///< Of the first import.
    ZigSources sources;
    ZigInterface interface;
};

/// Fills in the sources and the interface of `file`, an absolute path. Returns the problem if that
/// fails. The contents come from the disk, as they do for Zig. `files` is only asked whether each
/// source exists, so that an editor watches it for changes.
[[nodiscard]] std::optional<diagnostics::Diagnostic> load_graft(source::FileSystem const& files,
                                                                std::string const& file,
                                                                Graft& graft);

/// Returns the problem if the text of an import cannot name a Zig file.
[[nodiscard]] std::optional<diagnostics::Diagnostic> check_graft_path(std::string_view path,
                                                                      source::Span span);

/// Returns the diagnostic for a failure of Zig.
[[nodiscard]] diagnostics::Diagnostic graft_problem(ZigError const& error, source::Span span);

} // namespace janus::driver
