#include "emit/emit.hpp"

#include "emit/header_text.hpp"

#include <utility>

namespace janus::emit {

UnitText emit(lowering::cpp::Unit const& unit, source::SourceSet const& sources,
              LineNames const& lines, std::string_view version, Tables tables)
{
    HeaderText header = header_text(unit, sources, lines, version);
    std::string source = source_text(unit, sources, lines, header, version, tables);
    std::string apart = tables == Tables::apart ? tables_source_text(unit, header, version) : "";
    return {std::move(header.text), std::move(source), std::move(apart)};
}

} // namespace janus::emit
