#include "emit/emit.hpp"

#include "emit/header_text.hpp"

#include <utility>

namespace janus::emit {

UnitText emit(lowering::cpp::Unit const& unit, source::SourceSet const& sources,
              LineNames const& lines, std::string_view version, Build build)
{
    HeaderText header = header_text(unit, sources, lines, version, build);
    std::string source = source_text(unit, sources, lines, header, version);
    return {std::move(header), std::move(source)};
}

} // namespace janus::emit
