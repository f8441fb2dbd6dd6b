//! The last phase, which prints the C++ model of one module as a header and a source file. The
//! functions of this folder have no side effects, and may be called from any thread.
#pragma once

#include "emit/source_text.hpp"
#include "emit/writer.hpp"
#include "lowering/cpp_unit.hpp"
#include "source/source_file.hpp"

#include <string>
#include <string_view>

namespace janus::emit {

struct UnitText {
    HeaderText header;
    std::string source;
};

/// Prints the unit. `version` is the version of janusc, which appears in the first line of each
/// file.
UnitText emit(lowering::cpp::Unit const& unit, source::SourceSet const& sources,
              LineNames const& lines, std::string_view version, Build build);

} // namespace janus::emit
