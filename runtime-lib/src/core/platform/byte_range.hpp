#pragma once
// The argument of `fcntl` for a lock of one byte.

#include <cstdint>

#include <fcntl.h>
#include <unistd.h>

namespace janus::detail::platform {

/// Describes a lock of `type`, which is F_WRLCK or F_UNLCK, on the byte at `offset`.
inline struct flock byte_range(short type, std::int64_t offset)
{
    struct flock range{};
    range.l_type = type;
    range.l_whence = SEEK_SET;
    range.l_start = offset;
    range.l_len = 1;
    return range;
}

} // namespace janus::detail::platform
