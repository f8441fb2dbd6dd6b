// POSIX cannot direct the signal of a CPU timer to one thread, and `pthread_kill` would make a
// blocking call of the program fail with EINTR. This platform therefore takes no samples.

#include "platform/stack_sample.hpp"

namespace janus::detail::platform {

SampledThread this_sampled_thread() noexcept
{
    return {};
}

Duration cpu_time_of(SampledThread) noexcept
{
    return {};
}

// In POSIX, the nice value belongs to the whole process.
void lower_priority(SampledThread, int) noexcept {}

bool has_lowered_priority() noexcept
{
    return false;
}

std::vector<void*> sample_stack(SampledThread, Duration, void (*)(void*), void*)
{
    return {};
}

} // namespace janus::detail::platform
