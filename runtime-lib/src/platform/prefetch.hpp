#pragma once
// Prefetching what is about to be written.

namespace janus::detail {

// Also takes the line from other cores; a read would share it first, and the write would have to
// ask for it again. Any address is allowed.
inline void prefetch_for_write(void const* address) noexcept
{
#if defined(__x86_64__)
    // Without -mprfchw compilers fetch for reading, though a processor that lacks this skips it.
    asm volatile("prefetchw (%0)" : : "r"(address));
#else
    __builtin_prefetch(address, 1);
#endif
}

} // namespace janus::detail
