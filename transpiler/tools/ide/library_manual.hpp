//! Finds the documentation of the library in the tables of the manual, so that each function is
//! described once for readers and for editors.
#pragma once

#include <string>

#include "source/source_file.hpp"

namespace janus::ide {

/// Returns the manual's row for a name that a part of the prelude declares, as Markdown. Returns an
/// empty string if no table has such a row.
[[nodiscard]] std::string library_documentation(source::SourceFile const& part, source::Span name);

} // namespace janus::ide
