//! Finds where the name at the cursor is declared, in Janus or in a C++ header.
#pragma once

#include "ide/targets.hpp"
#include "source/file_system.hpp"
#include "source/source_file.hpp"

namespace janus::ide {

/// A place in a header, which was read for this result.
struct HeaderPlace {
    source::SourceFile file;
    source::Span span;
};

/// Returns the name in the Janus declaration, which may be in the prelude.
[[nodiscard]] std::optional<Location> find_declaration(Cursor const& at);

/// Returns the C++ declaration if the cursor is on the name of an `extern`, or the start of the
/// header if it is on a `use cpp`. Reads the headers through `files`.
[[nodiscard]] std::optional<HeaderPlace> find_cpp_declaration(Cursor const& at,
                                                              source::FileSystem const& files);

} // namespace janus::ide
