// Files on Linux. Byte locks are locks of the open file description.

#include "platform/platform.hpp"

#include <sys/vfs.h>

#include "platform/byte_range.hpp"

namespace janus::detail::platform {

timespec modification_time(struct stat const& status) noexcept
{
    return status.st_mtim;
}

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

bool sync_file(int file) noexcept
{
    return ::fsync(file) == 0;
}

bool sync_file_system(int file) noexcept
{
    return ::syncfs(file) == 0;
}

bool lock_byte(int file, std::int64_t offset)
{
    struct flock range = byte_range(F_WRLCK, offset);
    return ::fcntl(file, F_OFD_SETLK, &range) == 0;
}

void unlock_byte(int file, std::int64_t offset)
{
    struct flock range = byte_range(F_UNLCK, offset);
    ::fcntl(file, F_OFD_SETLK, &range);
}

bool is_byte_locked(int file, std::int64_t offset)
{
    struct flock range = byte_range(F_WRLCK, offset);
    return ::fcntl(file, F_OFD_GETLK, &range) != 0 || range.l_type != F_UNLCK;
}

void close_lock_file(int file)
{
    ::close(file);
}

void note_locking_descriptor(int) {}

bool has_process_locks(char const*)
{
    return false;
}

std::optional<int> open_file_lock_command(int command) noexcept
{
    switch (command) {
    case F_GETLK:
        return F_OFD_GETLK;
    case F_SETLK:
        return F_OFD_SETLK;
    case F_SETLKW:
        return F_OFD_SETLKW;
    default:
        return std::nullopt;
    }
}

char const* const libpq_name = "libpq.so.5";

} // namespace janus::detail::platform
