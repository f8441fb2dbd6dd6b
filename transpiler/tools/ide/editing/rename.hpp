//! Renames a declaration and every reference to it, without changing what the program means.
#pragma once

#include "ide/cursor.hpp"

#include <stdexcept>

namespace janus::ide {

/// The reason for which a rename is not possible, as a sentence for the user.
struct RenameError : std::runtime_error {
    using std::runtime_error::runtime_error;
};

/// Returns the name at the cursor. Throws RenameError if there is none that can be renamed.
[[nodiscard]] Span renamable_name(Cursor const& at);

/// Returns the edits, ordered by file and position. No two overlap or begin at the same offset.
///
/// `copy` is a second workspace of the same program, in which the result is checked. Throws
/// RenameError if the name is invalid, if the edits would cause an error, or if any name would then
/// refer to another declaration.
[[nodiscard]] std::vector<Edit> rename(Cursor const& at, std::string const& new_name,
                                       driver::Workspace& copy);

} // namespace janus::ide
