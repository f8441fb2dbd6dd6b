// What calls of C and C++ need at run time: the checks of C symbols, the locks of objects, and the
// count of `@blocking` calls.

#include <array>
#include <atomic>
#include <cstdint>

#include <fmt/format.h>

#include <janus/detail/foreign/blocking_call.hpp>
#include <janus/detail/foreign/c_function.hpp>
#include <janus/detail/foreign/crossing_values.hpp>
#include <janus/detail/scheduler/current.hpp>
#include <janus/values/panic.hpp>

#include "message/runtime.hpp"
#include "platform/platform.hpp"
#include "seams/blocking_pool.hpp"

namespace janus::detail {

bool is_c_function(void const* symbol) noexcept
{
    return platform::may_be_code(symbol);
}

// Remembers the addresses that are code, because a variable is checked at every call, and the
// platform may have to read a file to find out.
static bool is_callable_target(void const* target) noexcept
{
    static constinit std::array<std::atomic<void const*>, 1024> known{};
    for (std::atomic<void const*>& slot : known) {
        void const* const function = slot.load(std::memory_order_relaxed);
        if (function == nullptr) {
            bool const is_code = platform::may_be_code(target);
            if (is_code) {
                slot.store(target, std::memory_order_relaxed); // A lost entry is found again.
            }
            return is_code;
        }
        if (function == target) {
            return true;
        }
    }
    return platform::may_be_code(target);
}

// The variable may be smaller than a pointer, but an aligned word never leaves its page.
[[gnu::no_sanitize_address]] void* function_in_c_variable(void const* variable, char const* name,
                                                          std::source_location where)
{
    bool const is_aligned = reinterpret_cast<std::uintptr_t>(variable) % sizeof(void*) == 0;
    void* const function = is_aligned ? *static_cast<void* const*>(variable) : nullptr;
    if (!is_callable_target(function)) {
        panic("P004",
              fmt::format("error in an `extern`: the C symbol `{}` is a variable that does not "
                          "point to a function; write a C function that uses it",
                          name),
              where);
    }
    return function;
}

constinit std::atomic<bool> has_object_locks{false};

std::shared_ptr<ObjectLock> make_object_lock()
{
    if (!has_object_locks.load(std::memory_order_relaxed)) {
        has_object_locks.store(true, std::memory_order_relaxed);
    }
    return std::make_shared<ObjectLock>();
}

std::shared_ptr<void> count_blocking_call()
{
    auto const count = current_cell().runtime->get<BlockingCalls>().count;
    ++*count;
    return {nullptr, [count](void*) { --*count; }};
}

} // namespace janus::detail
