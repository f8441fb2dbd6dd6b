// Implements platform.hpp with the calls of Linux and glibc.
#include "platform/platform.hpp"

#include <cstdint>
#include <fmt/format.h>
#include <malloc.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <unistd.h>

namespace janus::platform {

std::filesystem::path own_executable()
{
    std::error_code error;
    return std::filesystem::read_symlink("/proc/self/exe", error);
}

// Unlike /proc/self, this path also works in a child, such as the one that gdb starts.
std::filesystem::path path_of_descriptor(int descriptor)
{
    return fmt::format("/proc/{}/fd/{}", ::getpid(), descriptor);
}

int open_anonymous_file()
{
    return ::memfd_create("janusc", 0);
}

timespec modification_time(struct stat const& status)
{
    return status.st_mtim;
}

std::size_t cpu_count()
{
    cpu_set_t allowed;
    return ::sched_getaffinity(0, sizeof allowed, &allowed) == 0
               ? static_cast<std::size_t>(CPU_COUNT(&allowed))
               : 1;
}

void terminate_with_parent()
{
    ::prctl(PR_SET_PDEATHSIG, SIGTERM);
}

bool is_from_terminal(siginfo_t const& signal)
{
    return signal.si_code == SI_KERNEL;
}

void grow_heap_in_large_steps()
{
    constexpr int step = 16 << 20;
    ::mallopt(M_TOP_PAD, step);
    // Both thresholds keep freed memory in the heap, so that using it again needs no system call.
    ::mallopt(M_TRIM_THRESHOLD, 4 * step);
    ::mallopt(M_MMAP_THRESHOLD, step);
}

// A page of 2 MiB costs one page fault and one entry of the translation buffer instead of 512.
void prefer_huge_pages(void* block)
{
    constexpr std::uintptr_t huge_page = std::uintptr_t{2} << 20;
    thread_local std::uintptr_t advised_end = 0;
    auto const first = reinterpret_cast<std::uintptr_t>(block);
    auto const end = reinterpret_cast<std::uintptr_t>(::sbrk(0));
    if (end == advised_end || first >= end) {
        return;
    }
    advised_end = end;
    std::uintptr_t const begin = first - first % huge_page;
    ::madvise(reinterpret_cast<void*>(begin), end - begin, MADV_HUGEPAGE);
}

char const* const libpq_name = "libpq.so.5";

} // namespace janus::platform
