//! Finds where the name at the cursor is declared.
#pragma once

#include "ide/navigation/cpp_header.hpp"
#include "ide/targets.hpp"

namespace janus::ide {

/// Returns the name in the Janus declaration, which may be in the prelude.
[[nodiscard]] std::optional<Location> find_declaration(Cursor const& at);

/// Returns the C++ declaration if the cursor is on the name of an `extern`, or the start of the
/// header if it is on a `use cpp`. Reads the headers through `files`.
[[nodiscard]] std::optional<HeaderPlace> find_cpp_declaration(Cursor const& at,
                                                              source::FileSystem const& files);

} // namespace janus::ide
