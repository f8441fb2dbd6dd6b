// Tells code from data by the ELF segments of the executable and its shared libraries.

#include "platform/code_address.hpp"

#include <cstdint>
#include <span>

#include <link.h>

namespace janus::detail::platform {

static int has_code_at(dl_phdr_info* object, std::size_t, void* address)
{
    std::uintptr_t const offset = reinterpret_cast<std::uintptr_t>(address) - object->dlpi_addr;
    for (auto const& segment : std::span(object->dlpi_phdr, object->dlpi_phnum)) {
        if (segment.p_type == PT_LOAD && (segment.p_flags & PF_X) != 0 &&
            offset - segment.p_vaddr < segment.p_memsz) {
            return 1;
        }
    }
    return 0;
}

bool may_be_code(void const* address) noexcept
{
    return ::dl_iterate_phdr(&has_code_at, const_cast<void*>(address)) != 0;
}

} // namespace janus::detail::platform
