#pragma once
// Everything that the runtime needs of the operating system beyond POSIX. The folder `linux`
// implements it with the calls of Linux, and the folder `posix` does as well as it can without
// them. Any thread may call these functions. See docs/reference/platforms.md.

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <ctime>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <pthread.h>
#include <sys/stat.h>
#include <sys/types.h>

#include <janus/values/time_values.hpp>

namespace janus::detail::platform {

// -- threads

/// Sleeps while `word` is `seen`, until `wake` is called or `limit`, unless it is null, has passed.
/// May return early.
void wait(std::atomic<std::uint32_t>& word, std::uint32_t seen, timespec const* limit) noexcept;
/// Wakes up to `count` threads that wait on `word`, which the caller has changed before.
void wake(std::atomic<std::uint32_t>& word, int count) noexcept;

/// Acts as a full memory barrier in both the caller and `other`, which therefore needs only a
/// compiler barrier of its own. Returns false if the barrier could not be made this time.
bool barrier_with(pthread_t other) noexcept;

/// Returns how many threads this process may run at once, which is at least 1.
unsigned processor_count() noexcept;

/// The addresses from `begin` up to, but not including, `end`.
struct AddressRange {
    std::uintptr_t begin = 0;
    std::uintptr_t end = 0;
};

/// Returns the addresses of the calling thread's stack, or an estimate if they are unknown.
AddressRange stack_range() noexcept;

// -- clocks

/// A monotonic clock that keeps running while the machine is suspended, if there is one.
extern clockid_t const boot_clock;
/// CLOCK_MONOTONIC, or a version of it that is cheaper to read and lags by at most 10 ms.
extern clockid_t const coarse_clock;

// -- memory. The first three functions are advice, which the system may ignore.

/// The bytes of a huge page.
inline constexpr std::size_t huge_page = std::size_t{2} << 20;
/// Asks for huge pages behind a range that is aligned to them.
void prefer_huge_pages(void* first, std::size_t size) noexcept;
/// Makes the pages of a range present and writable, without a fault for each of them.
void prefault(void* first, std::size_t size) noexcept;
/// Returns whole pages to the system. They stay accessible, but may lose their content.
void discard_pages(void* first, std::size_t size) noexcept;

/// The memory of the process's container, or else of the machine.
struct SystemMemory {
    std::int64_t total_bytes = 0; ///< Excludes swap space.
    /// What is unused or holds only cached files. It equals `total_bytes` if that is unknown.
    std::int64_t available_bytes = 0;
};

/// Measures the memory by reading several files, which a test may put into the folder `root`.
SystemMemory system_memory(std::string const& root = "");

/// Asks `malloc` to return its free memory to the system.
void release_free_memory() noexcept;

// -- processes

/// Opens a pipe whose ends are closed on `exec`. Returns false and sets `errno` if that fails.
bool open_pipe(std::array<int, 2>& ends) noexcept;
/// Ensures that writing to a broken pipe sends SIGPIPE at most to the thread that writes.
void confine_sigpipe(int pipe) noexcept;
/// Returns a descriptor that becomes readable when the child ends, or -1 if the caller must poll.
int open_process(pid_t child) noexcept;
/// Returns whether a process of the group is running. A zombie does not count.
bool is_group_running(pid_t group);
/// Returns the resident memory of this process, or nothing if that is unknown.
std::optional<std::size_t> resident_bytes();
/// Returns how many file descriptors this process has open, or nothing if that is unknown.
std::optional<std::size_t> open_descriptor_count();
/// Returns the last component of the path with which this process was started.
std::string_view process_name() noexcept;
/// Returns the bytes with which the linker has identified the executable, or none if unknown.
std::string_view build_id() noexcept;

/// Returns false if the address is known to be outside the code of the program and its libraries.
bool may_be_code(void const* address) noexcept;

// -- files

/// Returns when the content or the attributes of the file that `status` describes last changed.
timespec change_time(struct stat const& status) noexcept;
/// Returns whether the path is known to be on NFS, SMB or a similar file system.
bool is_on_network_file_system(char const* path) noexcept;
/// Returns whether the file is known to be mounted by itself, apart from its folder.
bool is_mount_point(char const* path) noexcept;
/// Waits until an open file or folder is on the disk. Returns false and sets `errno` on failure.
bool sync_file(int file) noexcept;
/// Does the same for the whole file system that holds the file.
bool sync_file_system(int file) noexcept;

/// Writes to a pipe or socket without blocking, although its descriptor lacks O_NONBLOCK.
/// Returns how many bytes of `text` could be written at once. That is 0 after any error, if the
/// system cannot do this, or if `earlier` is in use or has buffered output, which must come first.
/// It raises no SIGPIPE.
std::size_t write_immediately(int fd, std::string_view text, std::FILE* earlier) noexcept;

/// Locks one byte of a file for this descriptor, until the file is closed or the process ends.
/// Returns false if another descriptor, of this or another process, holds the lock.
bool lock_byte(int file, std::int64_t offset);
/// Releases a lock that this descriptor holds.
void unlock_byte(int file, std::int64_t offset);
/// Returns whether another descriptor holds the lock. Returns true if that cannot be found out.
bool is_byte_locked(int file, std::int64_t offset);
/// Works like `is_byte_locked` for all offsets at once.
bool is_any_byte_locked(int file);

/// The name under which `dlopen` finds PostgreSQL's client library.
extern char const* const libpq_name;

// -- TCP sockets. An option that the system lacks is left out.

/// Ensures that `send` and `recv` with MSG_DONTWAIT do not block.
void allow_nonblocking_calls(int socket) noexcept;
/// Sends keepalive probes after `idle` without traffic, one in every `interval`.
void enable_keepalive(int socket, Duration idle, Duration interval) noexcept;
/// Fails the connection when sent data stays unacknowledged for `timeout`.
void limit_retransmission(int socket, Duration timeout) noexcept;
/// Returns how many bytes the system still holds for sending, or 0 if that is unknown.
std::size_t unacknowledged_bytes(int socket) noexcept;
/// Returns whether the other end of a connection on this machine may belong to a user other than
/// this process's or root. Returns false if the system cannot tell the users of sockets.
bool is_from_other_user(int socket) noexcept;
/// Sends a reset at once. The descriptor stays open, and reading or writing it fails. The caller
/// must cancel the waits for the descriptor.
void reset_connection(int socket) noexcept;
/// Frees the port at once. The descriptor stays open, and accepting on it fails. The caller must
/// cancel the waits for the descriptor.
void stop_listening(int socket) noexcept;

// -- the machine

/// Returns a string that is equal for processes that share a boot and a network namespace, or the
/// empty string if that is unknown.
std::string network_identity();
/// Returns a word that changes when the machine restarts, or an empty string if there is none.
std::string boot_identity();
/// Returns which of `ssd`, `gpu`, `storage_nvme` and `network_infiniband` this machine has, or
/// nothing if that cannot be detected.
std::optional<std::set<std::string>> found_capabilities();
/// Sends a state such as "READY=1" to systemd, if systemd has started this process and listens.
void notify_service_manager(std::string_view state);

// -- what another thread of this process is executing, and its priority

/// Identifies a thread. Unlike a `pthread_t`, it is safe to use after the thread has ended.
struct SampledThread {
    pid_t id = 0;
    clockid_t cpu_clock{};
};

/// Returns the calling thread.
SampledThread this_sampled_thread() noexcept;

/// Returns the CPU time that the thread has used, or zero if that is unknown.
Duration cpu_time_of(SampledThread thread) noexcept;

/// Ensures that the thread's nice value is at least `niceness` above the caller's, if the system
/// can do that. Beyond the highest nice value, every other thread preempts the thread. This cannot
/// be undone, and the threads that `thread` starts inherit it.
void lower_priority(SampledThread thread, int niceness) noexcept;

/// Returns whether the calling thread has a lower priority than the first thread of the process.
bool has_lowered_priority() noexcept;

/// Returns the return addresses on the stack of `thread`, innermost first. At the moment of the
/// sample, that thread calls `inspect(context)` from a signal handler. A thread that is blocked in
/// a system call is not disturbed. The result is empty if the thread uses no CPU within `timeout`,
/// or if the system cannot take samples.
std::vector<void*> sample_stack(SampledThread thread, Duration timeout, void (*inspect)(void*),
                                void* context);

// -- timers
// A timer for which one thread waits, and which other threads can set without waking that thread.
// Linux provides it with timerfd. POSIX has nothing of the kind, so the fallback never opens one.

/// Returns a descriptor that its owner must close, or nothing if the system has no such timers or
/// the process has no descriptors left.
std::optional<int> open_timer() noexcept;
/// Makes the timer expire after `delay`, or never if there is none. An earlier expiry for which no
/// thread has waited is forgotten.
void set_timer(int timer, std::optional<Duration> delay) noexcept;
/// Waits until the timer has expired. May return early.
void wait_for_timer(int timer) noexcept;

// -- sets of sockets
// A thread can wait for input on a set, at a cost that does not depend on the size of the set.
// Linux provides sets with epoll. POSIX has nothing of the kind, so the fallback never opens one.

/// The two descriptors of a set, which its owner must close.
struct SocketSet {
    int sockets = -1;
    int interrupts = -1;
};

/// The largest number of sockets that one call of `wait_for_input` reports.
inline constexpr std::size_t max_ready_sockets = 256;

/// Returns nothing if the system has no such sets, or the process has no descriptors left.
std::optional<SocketSet> open_socket_set() noexcept;
/// Returns false if the system refuses to watch another socket.
bool add_socket(SocketSet set, int socket) noexcept;
void remove_socket(SocketSet set, int socket) noexcept;
/// Waits until sockets have input, have ended or have failed, but at most for `timeout` if there is
/// one. Stores those sockets in `ready`, and returns their number. May return early.
std::size_t wait_for_input(SocketSet set, std::span<int, max_ready_sockets> ready,
                           std::optional<Duration> timeout) noexcept;
/// Ends the current call of `wait_for_input`, or else the next one.
void interrupt_wait(SocketSet set) noexcept;

} // namespace janus::detail::platform
