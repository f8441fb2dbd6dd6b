//! Prints the source file of a module, with all bodies in the order of the Janus file.
#pragma once

#include "emit/header_text.hpp"
#include "emit/writer.hpp"
#include "lowering/cpp_unit.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace janus::emit {

/// Writes the member functions of an actor. For a generic actor, `writer` is that of the header.
void define_actor(Writer& writer, lowering::cpp::Actor const& actor);
/// Writes the generic functions of a non-generic actor, which belong in the header.
void define_templates(Writer& writer, lowering::cpp::Actor const& actor);

/// Says where the tables go that describe a module's messages and grains to the runtime. They are
/// slow to compile and depend on no body, so `janusc run` keeps them in a separate source file,
/// which edits seldom change.
enum class Tables { in_source, apart };

std::string source_text(lowering::cpp::Unit const& unit, source::SourceSet const& sources,
                        LineNames const& lines, HeaderText const& header, std::string_view version,
                        Tables tables);
/// Returns the separate source file for the tables, or an empty string if the module has none.
std::string tables_source_text(lowering::cpp::Unit const& unit, HeaderText const& header,
                               std::string_view version);

} // namespace janus::emit
