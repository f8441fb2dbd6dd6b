#pragma once
// A server or a member of a large cluster needs more sockets than a process may open by default.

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

} // namespace janus::detail
