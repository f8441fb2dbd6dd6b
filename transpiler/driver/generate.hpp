//! Turns a checked program into C++ text, by lowering and printing each requested module as a
//! header and a source. An unsupported feature is reported as C0001, and the text must not be used
//! in that case. The function is pure, so any thread may call it.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "emit/header_parts.hpp"
#include "lowering/lower_module.hpp"
#include "semantics/program/program.hpp"
#include "source/source_file.hpp"

#include <functional>
#include <string>
#include <vector>

namespace janus::driver {

struct GenerateOptions {
    lowering::LowerOptions lowering;
    bool line_directives = true; // false with --no-line
    bool is_incremental = false; // see emit::Build
    std::string tool_version;
    /// Returns the path that `#line` uses for a source file. If unset, the path is used as given.
    std::function<std::string(source::SourceFile const&)> source_path;
    /// Returns the path that `#line` uses for the generated source of a module such as "chat/room".
    /// If unset, the path relative to the output folder is used.
    std::function<std::string(std::string const& module_path)> generated_path;
};

struct GeneratedModule {
    std::string module_path; // "chat/room"
    std::string header;
    std::string source;
    std::vector<emit::ReducedHeader> reduced_headers = {}; // empty unless `is_incremental` is set
};

std::vector<GeneratedModule> generate(semantics::Program const& program,
                                      source::SourceSet const& sources,
                                      GenerateOptions const& options,
                                      diagnostics::Diagnostics& diagnostics);

} // namespace janus::driver
