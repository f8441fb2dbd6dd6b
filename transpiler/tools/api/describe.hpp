//! Turns the exposed grains of a checked program into a description of their JSON, by the rules of
//! docs/internals/api.md. Not thread-safe for one program.
#pragma once

#include "api/description.hpp"
#include "semantics/program/program.hpp"

namespace janus::api {

/// Describes the grains that some `http.api` lists, or all exposed grains if the program has
/// neither such a call nor `main`. It must have no errors. The comments come from `sources`.
Description describe(semantics::Program& program, source::SourceSet const& sources,
                     std::string title);

} // namespace janus::api
