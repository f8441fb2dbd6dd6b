//! Prints the source file of a module, with the classes of its actors and all bodies, in the order
//! of the Janus file.
#pragma once

#include "emit/header_text.hpp"
#include "emit/writer.hpp"
#include "lowering/cpp_unit.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace janus::emit {

/// Writes the member functions of an actor. For a generic actor, `writer` is that of the header.
void define_members(Writer& writer, lowering::cpp::Actor const& actor);

std::string source_text(lowering::cpp::Unit const& unit, source::SourceSet const& sources,
                        LineNames const& lines, HeaderText const& header, std::string_view version);

} // namespace janus::emit
