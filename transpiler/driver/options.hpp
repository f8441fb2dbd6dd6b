//! The options of one compilation.
#pragma once

#include "build/runtime_components.hpp"
#include "diagnostics/diagnostics.hpp"
#include "driver/loader.hpp"
#include "semantics/analyze.hpp"

#include <optional>

namespace janus::driver {

enum class Goal {
    check,    // only report diagnostics
    generate, // also generate C++
};

/// The form of the source paths in #line directives.
enum class LinePaths { as_given, absolute, relative };

/// The components of the runtime that the user has chosen.
struct ComponentChoice {
    Components components; // including their dependencies
    std::string place;     // where the user can add one, such as "`components` in janus.toml"
};

struct Options {
    LoadOptions load;
    semantics::AnalyzeOptions analyze;
    diagnostics::Policy policy;
    Goal goal = Goal::check;
    std::string out_folder;         // where the C++ will be written; empty if unknown
    bool line_directives = true;    // false with --no-line
    bool needs_named_store = false; // the executable must not use the default store
    std::string program_name;       // instead of the executable's, or empty
    bool test_main = false;         // the program runs its tests
    bool is_incremental = false;    // see emit::Build
    LinePaths line_paths = LinePaths::as_given;
    std::optional<ComponentChoice> chosen; // if set, using any other component is an error
};

} // namespace janus::driver
