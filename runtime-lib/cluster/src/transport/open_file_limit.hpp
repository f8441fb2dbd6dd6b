#pragma once
// A server or a member of a large cluster needs more sockets than a process may open by default.

#include <algorithm>
#include <cstddef>
#include <limits>

#include <sys/resource.h>

namespace janus::detail {

/// Raises the limit of open files as far as the system allows. The usual 1,024 only protects
/// `select`, which we do not use.
inline void raise_open_file_limit() noexcept
{
    if (rlimit files{}; ::getrlimit(RLIMIT_NOFILE, &files) == 0) {
        files.rlim_cur = files.rlim_max;
        ::setrlimit(RLIMIT_NOFILE, &files);
    }
}

/// Returns how many descriptors the connections of one port may use. The rest is for files, the
/// store and other nodes, and lets the port accept a client to find out who that client is.
inline std::size_t max_descriptors_of_port() noexcept
{
    constexpr rlim_t min_reserve = 128;
    rlimit files{};
    if (::getrlimit(RLIMIT_NOFILE, &files) != 0 || files.rlim_cur < 2 * min_reserve) {
        return std::numeric_limits<std::size_t>::max(); // too few to keep any in reserve
    }
    return files.rlim_cur - std::max(min_reserve, files.rlim_cur / 8);
}

} // namespace janus::detail
