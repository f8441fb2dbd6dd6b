//! The flags in which the linkers of Linux and macOS differ. They depend on the toolchain's object
//! format, and not on the system that janusc runs on.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace janus::platform {

enum class ObjectFormat { elf, mach_o };

/// A linker that is faster than the compiler's own.
struct FastLinker {
    std::string program; // must be in PATH
    std::vector<std::string> flags;
};

/// Returns the fast linkers for a format, the fastest first.
[[nodiscard]] std::vector<FastLinker> fast_linkers(ObjectFormat format);

/// Returns the flags that omit unused functions and unused shared libraries from a program.
[[nodiscard]] std::vector<std::string> flags_to_omit_unused(ObjectFormat format);

/// Returns the flags that link all of `archives` into a shared library with the file name `name`.
[[nodiscard]] std::vector<std::string> flags_to_share(ObjectFormat format,
                                                      std::vector<std::string> const& archives,
                                                      std::string const& name);

/// Returns the flags that a program needs, besides the library's path, to load a library that was
/// linked with `flags_to_share` and is now in `folder`.
[[nodiscard]] std::vector<std::string> flags_to_load_from(ObjectFormat format,
                                                          std::filesystem::path const& folder);

/// Returns the flags that make a program search `folder` for shared libraries when it starts.
[[nodiscard]] std::vector<std::string> flags_to_search_at_start(std::string const& folder);

/// Returns the names of the files that `-lNAME` stands for, the preferred one first.
[[nodiscard]] std::vector<std::string> library_files(ObjectFormat format, std::string const& name,
                                                     bool needs_archive);

/// Returns whether a flag of the compiler concerns only the linker, such as `-lm`.
[[nodiscard]] bool is_linker_flag(std::string const& flag);

} // namespace janus::platform
