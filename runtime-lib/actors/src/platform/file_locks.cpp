// Locks of the open file description, which Linux, macOS and POSIX.1-2024 have. There is no
// fallback, because a process loses its older POSIX locks when any code closes the same file.

#include "platform/platform.hpp"

#include <fcntl.h>
#include <unistd.h>

#if !defined(F_OFD_SETLK)
#error "Janus needs locks of open file descriptions (F_OFD_SETLK) for the owners of an SQLite store"
#endif

namespace janus::detail::platform {

namespace {

struct flock byte_range(short type, std::int64_t offset)
{
    struct flock range{};
    range.l_type = type;
    range.l_whence = SEEK_SET;
    range.l_start = offset;
    range.l_len = 1;
    return range;
}

} // namespace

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

} // namespace janus::detail::platform
