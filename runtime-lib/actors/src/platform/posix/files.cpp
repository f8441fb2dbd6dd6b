// Files and pipes on systems other than Linux.

#include <fcntl.h>
#include <unistd.h>

#include "platform/platform.hpp"

#if defined(__APPLE__)
#include <sys/mount.h>
#endif

namespace janus::detail::platform {

#if defined(__APPLE__)

timespec change_time(struct stat const& status) noexcept
{
    return status.st_ctimespec;
}

bool is_on_network_file_system(char const* path) noexcept
{
    struct statfs facts{};
    return ::statfs(path, &facts) == 0 && (facts.f_flags & MNT_LOCAL) == 0;
}

char const* const libpq_name = "libpq.5.dylib";

#else

timespec change_time(struct stat const& status) noexcept
{
    return status.st_ctim;
}

bool is_on_network_file_system(char const*) noexcept
{
    return false;
}

char const* const libpq_name = "libpq.so.5";

#endif

bool is_mount_point(char const*) noexcept
{
    return false;
}

// On macOS, a plain fsync leaves the data in the cache of the disk.
bool sync_file(int file) noexcept
{
#if defined(F_FULLFSYNC)
    if (::fcntl(file, F_FULLFSYNC) == 0) {
        return true;
    }
#endif
    return ::fsync(file) == 0;
}

bool sync_file_system(int file) noexcept
{
    ::sync();
    return sync_file(file);
}

// POSIX has no way to make a single write to a pipe non-blocking.
std::size_t write_immediately(int, std::string_view, std::FILE*) noexcept
{
    return 0;
}

} // namespace janus::detail::platform
