//! Turns one checked module into one C++ unit. Lowering makes all decisions about the C++, and emit
//! only prints it. A construct that cannot be lowered is reported as C0001. The only side effect is
//! on the diagnostics, which must be used by one thread.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "lowering/cpp_unit.hpp"
#include "lowering/spelling/entity_names.hpp"
#include "semantics/program/program.hpp"
#include "source/source_file.hpp"

namespace janus::lowering {

struct LowerOptions {
    bool wrap = false;              // integer arithmetic wraps around instead of panicking
    bool main = true;               // the entry module gets its `int main`
    bool tests = false;             // `int main` runs the tests
    bool needs_named_store = false; // `int main` refuses the default store
    std::string program_name = {};  // replaces that of the entry module
};

cpp::Unit lower_module(semantics::Program const& program, semantics::Module const& module,
                       EntityNames const& names, source::SourceSet const& sources,
                       LowerOptions const& options, diagnostics::Diagnostics& diagnostics);

} // namespace janus::lowering
