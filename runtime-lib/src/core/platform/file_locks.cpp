// Locks of the open file description, which Linux, macOS and POSIX.1-2024 have. There is no
// fallback, because a process loses its older POSIX locks when any code closes the same file.

#include "platform/platform.hpp"

#include "platform/byte_range.hpp"

#if !defined(F_OFD_SETLK)
#error "Janus needs locks of open file descriptions (F_OFD_SETLK) to protect SQLite's files"
#endif

namespace janus::detail::platform {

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

} // namespace janus::detail::platform
