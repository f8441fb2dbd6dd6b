// Implements platform.hpp for systems other than Linux, as well as they allow.
#include "platform/platform.hpp"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <dlfcn.h>
#include <fmt/format.h>
#include <sstream>
#include <thread>
#include <unistd.h>

namespace janus::platform {

namespace {

namespace fs = std::filesystem;

/// The dynamic loader knows the program by its path, or by the name that was looked up in PATH.
fs::path find_own_executable()
{
    Dl_info program{};
    if (::dladdr(reinterpret_cast<void*>(&find_own_executable), &program) == 0) {
        return {};
    }
    fs::path const name = program.dli_fname;
    std::error_code error;
    if (name.has_parent_path()) {
        return fs::canonical(name, error);
    }
    char const* const path = std::getenv("PATH");
    std::istringstream folders{path ? path : ""};
    for (std::string folder; std::getline(folders, folder, ':');) {
        fs::path const candidate = folder / name;
        if (fs::is_regular_file(candidate, error) && ::access(candidate.c_str(), X_OK) == 0) {
            return fs::canonical(candidate, error);
        }
    }
    return {};
}

// This is found before `main`, because a relative path depends on the first working directory.
fs::path const executable_at_start = find_own_executable();

} // namespace

fs::path own_executable()
{
    return executable_at_start;
}

fs::path path_of_descriptor(int descriptor)
{
    return fmt::format("/dev/fd/{}", descriptor);
}

int open_anonymous_file()
{
    std::FILE* const file = std::tmpfile();
    if (!file) {
        return -1;
    }
    int const descriptor = ::dup(::fileno(file));
    std::fclose(file);
    return descriptor;
}

std::size_t cpu_count()
{
    return std::max(std::thread::hardware_concurrency(), 1U);
}

void terminate_with_parent() {}

bool is_from_terminal(siginfo_t const& signal)
{
    return signal.si_pid == 0;
}

void grow_heap_in_large_steps() {}

void prefer_huge_pages(void*) {}

#if defined(__APPLE__)

timespec modification_time(struct stat const& status)
{
    return status.st_mtimespec;
}

char const* const libpq_name = "libpq.5.dylib";

#else

timespec modification_time(struct stat const& status)
{
    return status.st_mtim;
}

char const* const libpq_name = "libpq.so.5";

#endif

} // namespace janus::platform
