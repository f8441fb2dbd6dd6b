//! The checked program as C++ text, a header and a source for each module that is wanted: lowers
//! each module, then prints it. A pure function of program and options. What cannot be lowered yet
//! is reported as C0001; then the texts must not be used. Any thread.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "lowering/lower_module.hpp"
#include "semantics/program/program.hpp"
#include "source/source_file.hpp"

#include <functional>
#include <string>
#include <vector>

namespace janus::driver {

struct GenerateOptions {
    lowering::LowerOptions lowering;
    bool line_directives = true;  // off: --no-line
    bool separate_tables = false; // see emit::Tables
    std::string tool_version;
    /// How `#line` spells a source file; unset: its path as given.
    std::function<std::string(source::SourceFile const&)> source_path;
    /// How `#line` spells the generated source of a module ("chat/room"); unset: the path below the
    /// output folder.
    std::function<std::string(std::string const& module_path)> generated_path;
};

struct GeneratedModule {
    std::string module_path; // "chat/room"
    std::string header;
    std::string source;
    std::string tables; // empty unless they stand apart
};

std::vector<GeneratedModule> generate(semantics::Program const& program,
                                      source::SourceSet const& sources,
                                      GenerateOptions const& options,
                                      diagnostics::Diagnostics& diagnostics);

} // namespace janus::driver
