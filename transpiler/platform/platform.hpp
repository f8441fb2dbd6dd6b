//! Everything that janusc needs of the operating system beyond POSIX. The folder `linux` implements
//! it with the calls of Linux, and the folder `posix` does as well as it can without them. See
//! docs/reference/platforms.md.
#pragma once

#include <csignal>
#include <cstddef>
#include <ctime>
#include <filesystem>
#include <sys/stat.h>

namespace janus::platform {

/// Returns the path of the running program without symbolic links, or an empty path.
[[nodiscard]] std::filesystem::path own_executable();

/// Returns a path to an open file, even a removed one. The path works in this process, also after
/// `exec`, as long as the descriptor stays open.
[[nodiscard]] std::filesystem::path path_of_descriptor(int descriptor);

/// Opens an empty file without a name, which stays open across `exec`. Returns -1 if that fails.
[[nodiscard]] int open_anonymous_file();

/// Returns when the file that `status` describes was last written.
[[nodiscard]] timespec modification_time(struct stat const& status);

/// Returns how many processes can run at once, which is at least 1.
[[nodiscard]] std::size_t cpu_count();

/// Asks the system to send SIGTERM to this process when its parent ends, if the system can do so.
void terminate_with_parent();

/// Returns whether a signal came from the terminal rather than from a process.
[[nodiscard]] bool is_from_terminal(siginfo_t const& signal);

/// Advises malloc to fetch memory in large steps, and to return it only in large steps.
void grow_heap_in_large_steps();

/// Asks for huge pages from `block`, which malloc has returned, to the end of the heap.
void prefer_huge_pages(void* block);

/// The name under which `dlopen` finds PostgreSQL's client library.
extern char const* const libpq_name;

} // namespace janus::platform
