//! Reads the compiler's flags and search paths, and finds the hand-written headers on which a
//! source file depends.
#pragma once

#include <string_view>

#include "build/inputs.hpp"
#include "build/process.hpp"

namespace janus::driver {

// -- Flags and search paths that come from the environment or from other tools

/// Splits a text at white space, and removes quotes and backslashes as a shell does.
[[nodiscard]] Words split_shell_words(std::string_view text);

/// Joins `-I`, `-L`, `-l`, `-D` and `-isystem` with their values, and makes their folders absolute,
/// because the compiler runs in another folder.
[[nodiscard]] Words with_absolute_folders(Words const& flags);

/// Returns the folders of a list with colons between them, as absolute paths.
[[nodiscard]] Words folders_in_list(std::string const& list);
/// Returns the folders that an environment variable such as CPATH lists.
[[nodiscard]] Words folders_in_variable(char const* name);

/// Returns whether the text ends like the file name of a library or an object.
[[nodiscard]] bool is_library_file(std::string_view text);

/// Appends the word unless the list already has it.
void add_once(Words& words, std::string const& word);

// -- The search for hand-written headers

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
