// Files on Linux.

#include "platform/platform.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

namespace janus::detail::platform {

timespec change_time(struct stat const& status) noexcept
{
    return status.st_ctim;
}

bool is_on_network_file_system(char const* path) noexcept
{
    struct statfs facts{};
    if (::statfs(path, &facts) != 0) {
        return false;
    }
    switch (static_cast<unsigned long>(facts.f_type) & 0xFFFFFFFFul) {
    case 0x6969:     // NFS
    case 0x517B:     // SMB
    case 0xFE534D42: // SMB2
    case 0xFF534D42: // CIFS
    case 0x73757245: // Coda
    case 0x5346414F: // AFS
        return true;
    default:
        return false;
    }
}

// Comparing devices would miss a bind mount from the same file system. Linux has reported this
// attribute since version 5.8.
bool is_mount_point(char const* path) noexcept
{
    struct statx facts{};
    return ::statx(AT_FDCWD, path, 0, 0, &facts) == 0 &&
           (facts.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0;
}

bool sync_file(int file) noexcept
{
    return ::fsync(file) == 0;
}

bool sync_file_system(int file) noexcept
{
    return ::syncfs(file) == 0;
}

char const* const libpq_name = "libpq.so.5";

} // namespace janus::detail::platform
