#pragma once
// Everything that the runtime needs of the operating system beyond POSIX. The folder `linux`
// implements it with the calls of Linux, and the folder `posix` does as well as it can without
// them. Any thread may call these functions. See docs/reference/platforms.md.

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <ctime>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include <pthread.h>
#include <sys/stat.h>

#include <janus/values/time_values.hpp>

namespace janus::detail::platform {

// Threads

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

// Clocks

/// A monotonic clock that keeps running while the machine is suspended, if there is one.
extern clockid_t const boot_clock;
/// CLOCK_MONOTONIC, or a version of it that is cheaper to read and lags by at most 10 ms.
extern clockid_t const coarse_clock;

// Memory. These functions are advice, which the system may ignore.

/// Asks for huge pages behind a range that is aligned to them.
void prefer_huge_pages(void* first, std::size_t size) noexcept;
/// Makes the pages of a range present and writable, without a fault for each of them.
void prefault(void* first, std::size_t size) noexcept;
/// Returns whole pages to the system. They stay accessible, but may lose their content.
void discard_pages(void* first, std::size_t size) noexcept;

// Processes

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

// Files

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

/// Locks one byte of a file for this descriptor, until the file is closed or the process ends.
/// Returns false if another descriptor, of this or another process, holds the lock.
bool lock_byte(int file, std::int64_t offset);
/// Releases a lock that this descriptor holds.
void unlock_byte(int file, std::int64_t offset);
/// Returns whether another descriptor holds the lock. Returns true if that cannot be found out.
bool is_byte_locked(int file, std::int64_t offset);

/// The name under which `dlopen` finds PostgreSQL's client library.
extern char const* const libpq_name;

// TCP sockets. An option that the system lacks is left out.

/// Ensures that `send` and `recv` with MSG_DONTWAIT do not block.
void allow_nonblocking_calls(int socket) noexcept;
/// Sends keepalive probes after `idle` without traffic, one in every `interval`.
void enable_keepalive(int socket, Duration idle, Duration interval) noexcept;
/// Fails the connection when sent data stays unacknowledged for `timeout`.
void limit_retransmission(int socket, Duration timeout) noexcept;
/// Returns how many bytes the system still holds for sending, or 0 if that is unknown.
std::size_t unacknowledged_bytes(int socket) noexcept;
/// Sends a reset at once. The descriptor stays open, and reading or writing it fails. The caller
/// must cancel the waits for the descriptor.
void reset_connection(int socket) noexcept;
/// Frees the port at once. The descriptor stays open, and accepting on it fails. The caller must
/// cancel the waits for the descriptor.
void stop_listening(int socket) noexcept;

// The machine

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

} // namespace janus::detail::platform
