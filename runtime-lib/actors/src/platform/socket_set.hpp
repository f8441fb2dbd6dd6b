#pragma once
// A set of sockets on which a thread can wait for input, at a cost that does not depend on the size
// of the set. Linux provides it with epoll. POSIX has nothing of the kind, so the fallback never
// opens a set. Any thread may call these functions.

#include <cstddef>
#include <optional>
#include <span>

#include <janus/values/time_values.hpp>

namespace janus::detail::platform {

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
