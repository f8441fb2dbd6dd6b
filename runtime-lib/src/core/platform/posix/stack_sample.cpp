// POSIX cannot direct the signal of a CPU timer to one thread, and `pthread_kill` would make a
// blocking call of the program fail with EINTR. This platform therefore takes no samples.

#include "platform/stack_sample.hpp"

namespace janus::detail::platform {

SampledThread this_sampled_thread() noexcept
{
    return {};
}

std::vector<void*> sample_stack(SampledThread, Duration, void (*)(void*), void*)
{
    return {};
}

} // namespace janus::detail::platform
