//! Verifies what the imports of a separately translated module have assumed about their importers.
//!
//! Most analyses expect the worst of code that they cannot see (effects/unseen_code.hpp). For a few
//! decisions that is impossible, because it would change a C++ signature, run all actors on one
//! strand, or make loops quadratic. An importer therefore makes these decisions for its imports a
//! second time, with its own code in view, and is refused if one of them turns out differently.
//! `janusc verify` acts as the importer of modules that only C++ joins.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/program.hpp"

#include <functional>
#include <memory>

namespace janus::semantics {

/// Returns the program that consists of only the module and its imports, prepared for lowering and
/// with the same spans, or null if that program has errors.
using AnalyzeAlone = std::function<std::unique_ptr<Program>(Module const&)>;

/// Reports S2031 for each import that would need other C++ than its own translation has generated.
/// The program must be prepared for lowering. Not thread-safe for one program.
void check_import_assumptions(Program& program, AnalyzeAlone const& analyze_alone,
                              diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
