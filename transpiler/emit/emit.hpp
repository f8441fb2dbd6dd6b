//! The last phase: one module of the C++ model as text, a header and a source. Pure; any thread.
#pragma once

#include "emit/source_text.hpp"
#include "emit/writer.hpp"
#include "lowering/cpp_unit.hpp"
#include "source/source_file.hpp"

#include <string>
#include <string_view>

namespace janus::emit {

struct UnitText {
    std::string header;
    std::string source;
    std::string tables; // a second source, if they stand apart and there are any
};

/// `version`: of the tool, for the first line of both.
UnitText emit(lowering::cpp::Unit const& unit, source::SourceSet const& sources,
              LineNames const& lines, std::string_view version, Tables tables = Tables::in_source);

} // namespace janus::emit
