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

/// Reads the header that a `use cpp` or an `#include` in the file `user` names. Looks in the folder
/// of `user` and in the folders above it, and in their subfolders `include` and `src`.
[[nodiscard]] std::optional<source::SourceFile> read_header(source::FileSystem const& files,
                                                            std::string const& user,
                                                            std::string_view header);

/// Finds the function or the type with a qualified name such as `geo::Route`, in the header or in
/// the headers that it includes with quotes. It looks only at names and braces and expands no
/// macros, which is enough to move a cursor there.
[[nodiscard]] std::optional<HeaderPlace> find_in_header(source::FileSystem const& files,
                                                        source::SourceFile header,
                                                        std::string_view cpp_name);

/// Returns the name in the Janus declaration, which may be in the prelude.
[[nodiscard]] std::optional<Location> find_declaration(Cursor const& at);

/// Returns the C++ declaration if the cursor is on the name of an `extern`, or the start of the
/// header if it is on a `use cpp`. Reads the headers through `files`.
[[nodiscard]] std::optional<HeaderPlace> find_cpp_declaration(Cursor const& at,
                                                              source::FileSystem const& files);

} // namespace janus::ide
