// Threads, clocks, timers, memory and child processes on Linux.

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <memory>
#include <string>
#include <thread>

#include <fcntl.h>
#include <linux/futex.h>
#include <linux/membarrier.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "platform/platform.hpp"
#include "platform/portable.hpp"
#include "platform/thread_sanitizer.hpp"

namespace janus::detail::platform {

// -- threads

namespace {

// Registering happens before `main`, because it takes 10 to 20 ms once there is a second thread.
bool const has_membarrier =
    ::syscall(SYS_membarrier, MEMBARRIER_CMD_REGISTER_PRIVATE_EXPEDITED, 0, 0) == 0;

} // namespace

void wait(std::atomic<std::uint32_t>& word, std::uint32_t seen, timespec const* limit) noexcept
{
#ifdef JANUS_THREAD_SANITIZER
    // ThreadSanitizer runs a signal's handler only once the thread has left this system call. A
    // wait with a limit ends at a signal, whereas the kernel would restart one without.
    timespec const hour{3'600, 0};
    limit = limit != nullptr ? limit : &hour;
#endif
    ::syscall(SYS_futex, &word, FUTEX_WAIT_PRIVATE, seen, limit, nullptr, 0);
}

void wake(std::atomic<std::uint32_t>& word, int count) noexcept
{
    ::syscall(SYS_futex, &word, FUTEX_WAKE_PRIVATE, count, nullptr, nullptr, 0);
}

bool barrier_with(pthread_t other) noexcept
{
    return (has_membarrier &&
            ::syscall(SYS_membarrier, MEMBARRIER_CMD_PRIVATE_EXPEDITED, 0, 0) == 0) ||
           signal_barrier(other);
}

unsigned processor_count() noexcept
{
    if (cpu_set_t allowed; ::sched_getaffinity(0, sizeof allowed, &allowed) == 0) {
        return static_cast<unsigned>(CPU_COUNT(&allowed));
    }
    return std::max(std::thread::hardware_concurrency(), 1U);
}

AddressRange stack_range() noexcept
{
    pthread_attr_t attributes;
    // For the main thread, this fails if /proc is not mounted.
    if (::pthread_getattr_np(::pthread_self(), &attributes) != 0) {
        return estimate_stack_range();
    }
    void* lowest = nullptr;
    std::size_t size = 0;
    ::pthread_attr_getstack(&attributes, &lowest, &size);
    ::pthread_attr_destroy(&attributes);
    auto const begin = reinterpret_cast<std::uintptr_t>(lowest);
    return {begin, begin + size};
}

// -- clocks and memory

clockid_t const boot_clock = CLOCK_BOOTTIME;
clockid_t const coarse_clock = CLOCK_MONOTONIC_COARSE;

void prefer_huge_pages(void* first, std::size_t size) noexcept
{
    ::madvise(first, size, MADV_HUGEPAGE);
}

// khugepaged would fill the gaps in each huge page again, by default at 16 MiB every ten seconds.
// The advice against that covers whole huge pages, because each range becomes a mapping.
void discard_pages(void* first, std::size_t size) noexcept
{
    auto const address = reinterpret_cast<std::uintptr_t>(first);
    std::uintptr_t const begin = address / huge_page * huge_page;
    std::uintptr_t const end = (address + size + huge_page - 1) / huge_page * huge_page;
    ::madvise(reinterpret_cast<void*>(begin), end - begin, MADV_NOHUGEPAGE);
    ::madvise(first, size, MADV_DONTNEED);
}

void prefault(void* first, std::size_t size) noexcept
{
    std::align(static_cast<std::size_t>(::getpagesize()), 1, first, size);
    ::madvise(first, size, MADV_POPULATE_WRITE);
}

// -- processes

bool open_pipe(std::array<int, 2>& ends) noexcept
{
    return ::pipe2(ends.data(), O_CLOEXEC) == 0;
}

void confine_sigpipe(int) noexcept {} // Linux always sends the signal to the writing thread.

int open_process(pid_t child) noexcept
{
    return static_cast<int>(::syscall(SYS_pidfd_open, child, 0));
}

// `kill` would also find zombies, which stay forever in a container whose first process reaps none.
bool is_group_running(pid_t group)
{
    std::error_code error;
    for (std::filesystem::directory_iterator entry("/proc", error);
         !error && entry != std::filesystem::directory_iterator(); entry.increment(error)) {
        pid_t const pid = std::atoi(entry->path().filename().c_str());
        std::string status; // such as `12 (sh) S 1`, where the state follows the name
        if (pid > 0 && ::getpgid(pid) == group &&
            std::getline(std::ifstream(entry->path() / "stat"), status) &&
            status.find(") Z", status.rfind(')')) == std::string::npos) {
            return true;
        }
    }
    return false;
}

std::string_view process_name() noexcept
{
    return program_invocation_short_name;
}

std::optional<std::size_t> resident_bytes()
{
    std::size_t mapped_pages = 0;
    std::size_t resident_pages = 0;
    if (std::ifstream("/proc/self/statm") >> mapped_pages >> resident_pages) {
        return resident_pages * static_cast<std::size_t>(::getpagesize());
    }
    return std::nullopt;
}

std::optional<std::size_t> open_descriptor_count()
{
    std::error_code error;
    std::size_t count = 0;
    for (std::filesystem::directory_iterator entry("/proc/self/fd", error);
         !error && entry != std::filesystem::directory_iterator(); entry.increment(error)) {
        ++count;
    }
    // The listing includes the descriptor through which it is read.
    return error ? std::nullopt : std::optional(count - 1);
}

// -- timers, each of which is a timerfd

// If the process was started without a standard stream, the timer must not take its place.
std::optional<int> open_timer() noexcept
{
    int timer = ::timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC);
    if (int const first = timer; first >= 0 && first <= STDERR_FILENO) {
        timer = ::fcntl(first, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
        ::close(first);
    }
    return timer >= 0 ? std::optional(timer) : std::nullopt;
}

void set_timer(int timer, std::optional<Duration> delay) noexcept
{
    itimerspec setting{}; // a time of zero stops the timer
    if (delay) {
        Duration const time = std::max(*delay, nanoseconds(1));
        setting.it_value = {time.seconds(), time.nanoseconds() % 1'000'000'000};
    }
    ::timerfd_settime(timer, 0, &setting, nullptr);
}

void wait_for_timer(int timer) noexcept
{
    std::uint64_t expiries = 0;
    [[maybe_unused]] auto const size = ::read(timer, &expiries, sizeof expiries);
}

} // namespace janus::detail::platform
