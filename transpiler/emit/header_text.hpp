//! Prints the header of a module, which has only what importers need: types, prototypes, the
//! interfaces of actors, and templates. It has none of the program's comments or line numbers, and
//! does not depend on other bodies or on the fields of actors, so editing those recompiles no other
//! module.
#pragma once

#include "emit/header_parts.hpp"
#include "emit/writer.hpp"
#include "lowering/cpp_unit.hpp"
#include "source/source_file.hpp"

#include <string>
#include <string_view>
#include <vector>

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

HeaderText header_text(lowering::cpp::Unit const& unit, source::SourceSet const& sources,
                       LineNames const& lines, std::string_view version, Build build);

} // namespace janus::emit
