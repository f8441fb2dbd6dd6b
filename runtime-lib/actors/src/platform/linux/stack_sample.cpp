// Inspects other threads on Linux: their CPU time, their priority and their stacks. A stack is
// sampled with a timer on the thread's CPU clock. Such a timer fires only while the thread runs,
// whereas `pthread_kill` would cut a `sleep` or `poll` of the program short.

#include "platform/platform.hpp"

#include <array>
#include <atomic>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <exception>
#include <mutex>

#include <pthread.h>
#include <sched.h>
#include <sys/resource.h>
#include <unistd.h>
#include <unwind.h>

namespace janus::detail::platform {

namespace {

// SIGURG is ignored by default, and gdb passes it on without stopping.
constexpr int sample_signal = SIGURG;

struct StackSample {
    void (*inspect)(void*);
    void* context;
    std::array<void*, 64> addresses{};
    std::size_t depth = 0;
    std::atomic<bool> is_complete{false};
};

// The handler claims `wanted_sample` by setting `sampled_thread` to 0, and the requester withdraws
// the request in the same way.
std::atomic<pid_t> sampled_thread{0};
StackSample* wanted_sample = nullptr;
std::mutex one_sample_at_a_time;

_Unwind_Reason_Code add_sampled_frame(_Unwind_Context* frame, void* argument)
{
    auto& sample = *static_cast<StackSample*>(argument);
    int is_interrupted = 0;
    auto address = ::_Unwind_GetIPInfo(frame, &is_interrupted);
    if (is_interrupted != 0) {
        sample.depth = 0; // drops the frames of the signal handler
        ++address;        // a return address points past the start of its instruction
    }
    sample.addresses[sample.depth++] = reinterpret_cast<void*>(address);
    return sample.depth < sample.addresses.size() ? _URC_NO_REASON : _URC_END_OF_STACK;
}

// A stack cannot be walked while an exception unwinds it, so the handler then waits for the timer
// to fire again.
extern "C" void janus_on_sample_signal(int)
{
    pid_t self = ::gettid();
    if (std::uncaught_exceptions() == 0 && sampled_thread.compare_exchange_strong(self, 0)) {
        int const kept = errno;
        StackSample& sample = *wanted_sample;
        ::_Unwind_Backtrace(&add_sampled_frame, &sample);
        sample.inspect(sample.context);
        sample.is_complete = true;
        errno = kept;
    }
}

// Returns false if the program has its own use for the signal.
bool install_sample_handler()
{
    struct sigaction action = {};
    ::sigaction(sample_signal, nullptr, &action);
    if (action.sa_handler != SIG_DFL) {
        return action.sa_handler == &janus_on_sample_signal;
    }
    // The unwinder initialises itself on its first use, which must not be in a signal handler.
    StackSample first{nullptr, nullptr};
    ::_Unwind_Backtrace(&add_sampled_frame, &first);
    action.sa_handler = &janus_on_sample_signal;
    action.sa_flags = SA_RESTART | SA_ONSTACK;
    return ::sigaction(sample_signal, &action, nullptr) == 0;
}

int nice_value_of(pid_t thread) noexcept
{
    return ::getpriority(PRIO_PROCESS, static_cast<id_t>(thread));
}

} // namespace

Duration cpu_time_of(SampledThread thread) noexcept
{
    timespec used{};
    ::clock_gettime(thread.cpu_clock, &used);
    return seconds(used.tv_sec) + nanoseconds(used.tv_nsec);
}

void lower_priority(SampledThread thread, int niceness) noexcept
{
    constexpr int max_nice_value = 19;
    int const wanted = nice_value_of(::gettid()) + niceness;
    if (wanted > nice_value_of(thread.id)) {
        ::setpriority(PRIO_PROCESS, static_cast<id_t>(thread.id), wanted);
    }
    if (wanted > max_nice_value) {
        sched_param const none{};
        ::sched_setscheduler(thread.id, SCHED_IDLE, &none);
    }
}

bool has_lowered_priority() noexcept
{
    return nice_value_of(::gettid()) > nice_value_of(::getpid());
}

SampledThread this_sampled_thread() noexcept
{
    SampledThread self{::gettid()};
    ::pthread_getcpuclockid(::pthread_self(), &self.cpu_clock);
    return self;
}

std::vector<void*> sample_stack(SampledThread thread, Duration timeout, void (*inspect)(void*),
                                void* context)
{
    constexpr timespec interval{0, 1'000'000}; // the kernel rounds it up to its own tick
    std::lock_guard const guard(one_sample_at_a_time);
    sigevent event{};
    event.sigev_notify = SIGEV_THREAD_ID;
    event.sigev_signo = sample_signal;
    event._sigev_un._tid = thread.id; // older versions of glibc lack `sigev_notify_thread_id`
    timer_t timer{};
    if (!install_sample_handler() || ::timer_create(thread.cpu_clock, &event, &timer) != 0) {
        return {};
    }
    StackSample sample{inspect, context};
    wanted_sample = &sample;
    sampled_thread = thread.id;
    itimerspec const repeating{interval, interval};
    ::timer_settime(timer, 0, &repeating, nullptr);
    auto const cpu_time_before = cpu_time_of(thread);
    auto const start = std::chrono::steady_clock::now();
    while (!sample.is_complete) {
        // On a busy machine, a thread may run several times before a tick of the kernel hits it.
        int const factor = cpu_time_of(thread) > cpu_time_before ? 8 : 1;
        auto const deadline = start + factor * std::chrono::nanoseconds(timeout.nanoseconds());
        if (std::chrono::steady_clock::now() >= deadline && sampled_thread.exchange(0) != 0) {
            break;
        }
        ::nanosleep(&interval, nullptr);
    }
    ::timer_delete(timer);
    wanted_sample = nullptr;
    return std::vector<void*>(sample.addresses.data(), sample.addresses.data() + sample.depth);
}

} // namespace janus::detail::platform
