//! The last phase, which prints the C++ model of one module as a header and a source file. The
//! functions of this folder have no side effects, and may be called from any thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "emit/header_parts.hpp"
#include "emit/writer.hpp"
#include "lowering/cpp_unit.hpp"
#include "source/source_file.hpp"

namespace janus::emit {

/// Says how the files will be compiled.
enum class Build {
    whole, ///< With whole headers.
    /// With the headers that `HeaderReducer` returns. The bodies in a header get line numbers that
    /// stay the same when other parts are dropped.
    incremental,
};

struct HeaderText {
    std::string text;
    ModuleHeader parts;
    std::vector<MarkedLine> lines; // the source lines of the template bodies
};

/// Prints the header of a module, which has only what importers need: types, prototypes, the
/// interfaces of actors, and templates. It has none of the program's comments or line numbers, and
/// does not depend on other bodies or on the fields of actors, so editing those recompiles no other
/// module.
HeaderText header_text(lowering::cpp::Unit const& unit, source::SourceSet const& sources,
                       LineNames const& lines, std::string_view version, Build build);

/// Writes the member functions of an actor. For a generic actor, `writer` is that of the header.
void define_members(Writer& writer, lowering::cpp::Actor const& actor);

struct UnitText {
    HeaderText header;
    std::string source;
};

/// Prints the unit. `version` is the version of janusc, which appears in the first line of each
/// file.
UnitText emit(lowering::cpp::Unit const& unit, source::SourceSet const& sources,
              LineNames const& lines, std::string_view version, Build build);

} // namespace janus::emit
