#include "seams/cpu_time.hpp"

#include <ctime>

namespace janus::detail {

Duration thread_cpu_time() noexcept
{
    timespec time{};
    ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
    return seconds(time.tv_sec) + nanoseconds(time.tv_nsec);
}

Duration process_cpu_time() noexcept
{
    timespec time{};
    ::clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &time);
    return seconds(time.tv_sec) + nanoseconds(time.tv_nsec);
}

} // namespace janus::detail
