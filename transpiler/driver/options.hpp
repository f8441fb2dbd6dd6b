//! The options of one compilation.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "driver/loader.hpp"
#include "semantics/analyze.hpp"

namespace janus::driver {

enum class Goal {
    check,    // only report diagnostics
    generate, // also generate C++
};

/// The form of the source paths in #line directives.
enum class LinePaths { as_given, absolute, relative };

struct Options {
    LoadOptions load;
    semantics::AnalyzeOptions analyze;
    diagnostics::Policy policy;
    Goal goal = Goal::check;
    std::string out_folder;       // where the C++ will be written; empty if unknown
    bool line_directives = true;  // false with --no-line
    bool test_main = false;       // the program runs its tests
    bool separate_tables = false; // see emit::Tables
    LinePaths line_paths = LinePaths::as_given;
};

} // namespace janus::driver
