//! The semantic phase, which turns parsed modules into a checked `Program`. It reads no files and
//! keeps no state.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/environment/options.hpp"
#include "semantics/program/program.hpp"

#include <memory>
#include <string>
#include <vector>

namespace janus::semantics {

/// An import and its target. `module` is an index into the input modules, or -1 for a foreign
/// header and for the standard library. `library` names the library module, for example "math".
struct ResolvedImport {
    ast::Import const* syntax = nullptr;
    int module = -1;
    std::string library;
    std::string header = {}; // the file of a `use cpp`, if the C++ compiler must not search for it
};

struct ModuleInput {
    std::string path; // "chat/room"
    ast::Module const* syntax = nullptr;
    std::vector<ResolvedImport> imports;
    bool sibling = false;       // named on the command line with others that form one program
    bool entry = false;         // its `main`, or its file-level statements, start the program
    bool to_emit = false;       // C++ is generated for it
    bool is_dependency = false; // part of another package, whose tests are not ours
    GraftFacts const* graft = nullptr;
};

/// Checks the modules and reports problems to `diagnostics`. The program is complete only if there
/// was no error. The modules may come in any order. The loader must have rejected import cycles.
std::unique_ptr<Program> analyze(std::vector<ModuleInput> const& modules,
                                 AnalyzeOptions const& options,
                                 diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
