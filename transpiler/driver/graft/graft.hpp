//! Grafts: Zig files that a program imports. The loader turns each into a generated Janus module,
//! and a build adds one object file for it. See docs/internals/foreign-code.md.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "driver/graft/zig_interface.hpp"
#include "source/file_system.hpp"

namespace janus::driver {

struct Graft {
    std::string module_path; ///< Such as "native/text.zig".
    source::Span span;       ///< Of the first import.
    ZigSources sources;
    ZigInterface interface;
};

/// Fills in the sources and the interface of `file`, an absolute path. Returns the problem if that
/// fails. Zig reads the disk, so `files` only learns which files matter.
[[nodiscard]] std::optional<diagnostics::Diagnostic> load_graft(source::FileSystem const& files,
                                                                std::string const& file,
                                                                Graft& graft);

/// Returns the problem if the text of an import cannot name a Zig file.
[[nodiscard]] std::optional<diagnostics::Diagnostic> check_graft_path(std::string_view path,
                                                                      source::Span span);

/// Returns the diagnostic for a failure of Zig.
[[nodiscard]] diagnostics::Diagnostic graft_problem(ZigError const& error, source::Span span);

} // namespace janus::driver
