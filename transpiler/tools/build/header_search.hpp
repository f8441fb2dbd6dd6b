//! Where the compiler looks for hand-written headers, and which files decide what it finds.
#pragma once

#include "build/inputs.hpp"
#include "build/jobs.hpp"

namespace janus::driver {

/// All folders are absolute.
struct HeaderSearch {
    Words first_files;     ///< The names in `use cpp`, or the path of a hand-written source.
    Words own_folders;     ///< The folders of the project and its packages.
    Words library_folders; ///< The folders of installed libraries, which are searched next.
    Words flags;           ///< Macros and the like.

    /// Returns the compiler's arguments for the folders and the flags.
    [[nodiscard]] Words arguments() const;
};

/// Follows the `#include` lines of the program's own files, without evaluating conditions. Returns
/// those files, and every place where a new file would hide one that they include. A compiler lists
/// only the files that it has read, and lists none if a header is missing.
[[nodiscard]] Inputs scan_includes(HeaderSearch const& search);

} // namespace janus::driver
