#pragma once
// Prefetches a cache line that is about to be written.

namespace janus::detail {

// Fetches the cache line in exclusive state. A read prefetch would fetch it shared, and the write
// would need a second request. Any address is allowed.
inline void prefetch_for_write(void const* address) noexcept
{
#if defined(__x86_64__)
    // Without -mprfchw, compilers emit a read prefetch, although CPUs without prefetchw ignore it.
    asm volatile("prefetchw (%0)" : : "r"(address));
#else
    __builtin_prefetch(address, 1);
#endif
}

} // namespace janus::detail
