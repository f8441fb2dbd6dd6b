// POSIX has no way to make a single write to a pipe non-blocking.

#include "platform/immediate_write.hpp"

namespace janus::detail::platform {

std::size_t write_immediately(int, std::string_view, std::FILE*) noexcept
{
    return 0;
}

} // namespace janus::detail::platform
