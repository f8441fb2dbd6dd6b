//! The source file of a module: all bodies, in the order of the Janus file. Pure.
#pragma once

#include "emit/header_text.hpp"
#include "emit/writer.hpp"
#include "lowering/cpp_unit.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace janus::emit {

/// The bodies of an actor; those of a generic one stand in the header.
void define_actor(Writer& writer, lowering::cpp::Actor const& actor);
/// The generic functions of an actor that is none itself; for the header.
void define_templates(Writer& writer, lowering::cpp::Actor const& actor);

/// What the runtime is told of a module's messages and grains. It takes long to compile and depends
/// on no body, so `janusc run` has it in a source of its own, which an edit seldom changes.
enum class Tables { in_source, apart };

std::string source_text(lowering::cpp::Unit const& unit, source::SourceSet const& sources,
                        LineNames const& lines, HeaderText const& header, std::string_view version,
                        Tables tables);
/// Empty if the module has no tables.
std::string tables_source_text(lowering::cpp::Unit const& unit, HeaderText const& header,
                               std::string_view version);

} // namespace janus::emit
