//! Reads the compiler flags and search paths that come from the environment or from other tools.
#pragma once

#include "build/jobs.hpp"

#include <string_view>

namespace janus::driver {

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

} // namespace janus::driver
