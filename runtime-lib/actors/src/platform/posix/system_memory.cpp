// POSIX knows no containers, and does not report how much memory is in use.

#include "platform/system_memory.hpp"

#include <unistd.h>

namespace janus::detail::platform {

SystemMemory system_memory(std::string const&)
{
    std::int64_t const total = std::int64_t{::sysconf(_SC_PHYS_PAGES)} * ::sysconf(_SC_PAGESIZE);
    return {total, total};
}

void release_free_memory() noexcept {}

} // namespace janus::detail::platform
