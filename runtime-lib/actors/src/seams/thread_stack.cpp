// Starts threads with large stacks, and turns a recursion that passes its limit into a P008 panic.

#include "seams/thread_stack.hpp"

#include <algorithm>
#include <cfenv>
#include <cstdint>
#include <exception>
#include <memory>
#include <system_error>
#include <unordered_set>
#include <vector>

#include <execinfo.h>
#include <sys/resource.h>

#include <janus/values/memory/stack.hpp>
#include <janus/values/panic.hpp>

#include "platform/thread_sanitizer.hpp"
#include "seams/interrupts.hpp"

namespace janus::detail {

thread_local constinit std::uintptr_t stack_threshold = UINTPTR_MAX;

namespace {

constexpr std::size_t stack_unit = std::size_t{1} << 20; // a multiple of every page size

// janusc allows 16 MiB of values in a chain of calls (S2050). The reserve holds the chain that has
// passed the last check, the frame that fails the next one, and the copies that the library makes.
// Until it is used, it takes only address space.
constexpr std::size_t program_stack_reserve = 48 * stack_unit;

// Returns how many bytes of stack a recursion may use. `ulimit -s` can only raise the number.
std::size_t recursion_allowance() noexcept
{
#ifdef JANUS_THREAD_SANITIZER
    return stack_unit; // ThreadSanitizer can record only 65,536 nested calls.
#else
    constexpr std::size_t min_allowance = 16 * stack_unit;
    rlimit limit{};
    if (::getrlimit(RLIMIT_STACK, &limit) != 0 || limit.rlim_cur == RLIM_INFINITY) {
        return min_allowance;
    }
    return std::max<std::size_t>(min_allowance, limit.rlim_cur / stack_unit * stack_unit);
#endif
}

struct ThreadStack {
    platform::AddressRange range; // empty until it has been looked up
    std::uintptr_t limit = 0;     // a recursion panics below this address
    // After such a panic the limit is lower by this many bytes, until the stack has unwound by as
    // many, so that a `defer` in the innermost frames can still call functions that check.
    std::size_t cleanup_bytes = 0;
    bool is_unwinding = false;
};

thread_local constinit ThreadStack thread_stack;

// A P008 whose lifetime its thread can observe.
struct StackOverflow final : Panic {
    using Panic::Panic;

    std::shared_ptr<int> repeats =
        std::make_shared<int>(0); // overflows in the `defer`s that it runs
};

thread_local std::weak_ptr<int> last_overflow_repeats;

void adopt_stack(platform::AddressRange range) noexcept
{
    constexpr std::size_t max_cleanup_bytes = std::size_t{256} << 10;
    std::size_t const size = range.end - range.begin;
    std::size_t const allowance = std::min(recursion_allowance(), size - size / 4);
    thread_stack = {range, range.end - allowance, std::min(size / 16, max_cleanup_bytes)};
}

struct ProgramThreadStart {
    std::function<void()> run;
    std::size_t stack_size;
};

void* run_program_thread(void* argument)
{
    std::unique_ptr<ProgramThreadStart> const start(static_cast<ProgramThreadStart*>(argument));
    auto const top = reinterpret_cast<std::uintptr_t>(__builtin_frame_address(0));
    adopt_stack({top - start->stack_size, top});
    // A host that is linked with -ffast-math flushes subnormal numbers to zero, and a new thread
    // inherits that, as well as the rounding mode and traps.
    std::fesetenv(FE_DFL_ENV);
    start->run();
    return nullptr;
}

// Returns each return address on the stack once, innermost first, so that a backtrace shows the
// cycle once and then the calls that have led to it.
std::vector<void*> distinct_return_addresses()
{
    constexpr std::size_t max_frames = std::size_t{1} << 20; // 16 MiB of the smallest frames
    std::unique_ptr<void*[]> const all(new void*[max_frames]);
    int const count = ::backtrace(all.get(), static_cast<int>(max_frames));
    std::unordered_set<void*> seen;
    std::vector<void*> distinct;
    std::copy_if(all.get(), all.get() + count, std::back_inserter(distinct),
                 [&seen](void* address) { return seen.insert(address).second; });
    return distinct;
}

[[noreturn]] void panic_stack_overflow(char const* text, std::source_location where)
{
    thread_stack.is_unwinding = true;
    stack_threshold = UINTPTR_MAX;
    StackOverflow failure("P008", text, where);
    // A panic in a `defer` is discarded while another one unwinds, so it needs no backtrace.
    if (std::uncaught_exceptions() == 0) {
        std::vector<void*> const addresses = distinct_return_addresses();
        failure.set_addresses(addresses.data(), addresses.size());
    }
    if (auto const repeats = last_overflow_repeats.lock();
        repeats && std::uncaught_exceptions() > 0) {
        ++*repeats;
    } else {
        last_overflow_repeats = failure.repeats;
    }
    throw failure;
}

} // namespace

platform::AddressRange this_thread_stack() noexcept
{
    if (thread_stack.range.end == 0) {
        adopt_stack(platform::stack_range());
    }
    return thread_stack.range;
}

int repeated_stack_overflows() noexcept
{
    auto const repeats = std::uncaught_exceptions() > 0 ? last_overflow_repeats.lock() : nullptr;
    return repeats ? *repeats : 0;
}

bool is_past_stack_limit() noexcept
{
    auto const here = reinterpret_cast<std::uintptr_t>(__builtin_frame_address(0));
    if (here < this_thread_stack().begin) {
        return false; // C++ code has switched to the stack of a fiber, whose bounds are unknown.
    }
    ThreadStack& stack = thread_stack;
    // If a `defer` recurses without end too, each frame that unwinds would start a new recursion,
    // which would take exponential time.
    if (stack.is_unwinding && repeated_stack_overflows() > 0) {
        return true;
    }
    if (stack.is_unwinding && here < stack.limit + stack.cleanup_bytes) {
        return here < stack.limit - stack.cleanup_bytes;
    }
    stack.is_unwinding = false;
    stack_threshold = stack.limit;
    return here < stack.limit;
}

void panic_deep_recursion(std::source_location where)
{
    panic_stack_overflow("stack overflow: the recursion is endless or too deep", where);
}

void panic_deep_value()
{
    panic_stack_overflow("stack overflow: a value is nested too deeply", std::source_location());
}

pthread_t start_program_thread(std::function<void()> run)
{
    auto start = std::make_unique<ProgramThreadStart>(
        ProgramThreadStart{std::move(run), recursion_allowance() + program_stack_reserve});
    pthread_attr_t attributes;
    ::pthread_attr_init(&attributes);
    pthread_t thread{};
    int error = ::pthread_attr_setstacksize(&attributes, start->stack_size);
    if (error == 0) {
        HostSignalsBlocked const blocked;
        error = ::pthread_create(&thread, &attributes, &run_program_thread, start.get());
    }
    ::pthread_attr_destroy(&attributes);
    if (error != 0) {
        throw std::system_error(error, std::generic_category(), "cannot start a thread");
    }
    static_cast<void>(start.release()); // The thread owns it now.
    return thread;
}

void run_on_program_thread(std::function<void()> const& run)
{
    std::exception_ptr failure;
    pthread_t const thread = start_program_thread([&] {
        try {
            run();
        } catch (...) {
            failure = std::current_exception();
        }
    });
    ::pthread_join(thread, nullptr);
    if (failure) {
        std::rethrow_exception(failure);
    }
}

} // namespace janus::detail
