// Clocks, timers, memory, child processes and the machine with POSIX alone. Where POSIX offers
// nothing, a function does nothing or reports that its result is unknown; see platform.hpp.

#include <cerrno>
#include <csignal>
#include <cstdlib>

#include <fcntl.h>
#include <unistd.h>

#include "platform/platform.hpp"

namespace janus::detail::platform {

// On macOS this clock keeps running while the machine is suspended.
clockid_t const boot_clock = CLOCK_MONOTONIC;
clockid_t const coarse_clock = CLOCK_MONOTONIC;

void prefer_huge_pages(void*, std::size_t) noexcept {}

void discard_pages(void*, std::size_t) noexcept {}

void prefault(void*, std::size_t) noexcept {}

// A child that another thread starts between these calls inherits the ends.
bool open_pipe(std::array<int, 2>& ends) noexcept
{
    if (::pipe(ends.data()) != 0) {
        return false;
    }
    for (int const end : ends) {
        ::fcntl(end, F_SETFD, FD_CLOEXEC);
    }
    return true;
}

void confine_sigpipe([[maybe_unused]] int pipe) noexcept
{
#if defined(F_SETNOSIGPIPE) // macOS sends the signal to any thread of the process.
    ::fcntl(pipe, F_SETNOSIGPIPE, 1);
#endif
}

int open_process(pid_t) noexcept
{
    return -1;
}

bool is_group_running(pid_t group)
{
    return ::kill(-group, 0) == 0; // macOS refuses this for a group of zombies
}

std::string_view process_name() noexcept
{
#if defined(__APPLE__)
    return ::getprogname();
#else
    return program_invocation_short_name;
#endif
}

std::optional<std::size_t> resident_bytes()
{
    return std::nullopt;
}

std::optional<std::size_t> open_descriptor_count()
{
    return std::nullopt;
}

std::string boot_identity()
{
    return "";
}

std::string network_identity()
{
    return "";
}

std::optional<std::set<std::string>> found_capabilities()
{
    return std::nullopt;
}

void notify_service_manager(std::string_view) {}

bool may_be_code(void const*) noexcept
{
    return true;
}

std::string_view build_id() noexcept
{
    return {};
}

// POSIX has no timer that a thread can wait for without a signal, so none is ever opened and the
// other functions for timers are never called.
std::optional<int> open_timer() noexcept
{
    return std::nullopt;
}

void set_timer(int, std::optional<Duration>) noexcept {}

void wait_for_timer(int) noexcept {}

// POSIX knows no containers, and does not report how much memory is in use.
SystemMemory system_memory(std::string const&)
{
    std::int64_t const total = std::int64_t{::sysconf(_SC_PHYS_PAGES)} * ::sysconf(_SC_PAGESIZE);
    return {total, total};
}

void release_free_memory() noexcept {}

} // namespace janus::detail::platform
