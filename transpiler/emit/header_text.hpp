//! Prints the header of a module: its types, prototypes, classes and the bodies of templates. The
//! text does not depend on other bodies, so editing those recompiles no other module.
#pragma once

#include "emit/writer.hpp"
#include "lowering/cpp_unit.hpp"
#include "source/source_file.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace janus::emit {

struct HeaderText {
    std::string text;
    std::vector<MarkedLine> lines; // the source lines of the template bodies
};

HeaderText header_text(lowering::cpp::Unit const& unit, source::SourceSet const& sources,
                       LineNames lines, std::string_view version);

} // namespace janus::emit
