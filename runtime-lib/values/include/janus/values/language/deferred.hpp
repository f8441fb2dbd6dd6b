#pragma once
// Janus's `defer`.

#include <exception>
#include <functional>
#include <utility>

namespace janus {

namespace detail {

/// Logs the current exception, which deferred code has thrown while another was unwinding.
void report_failed_defer() noexcept;

} // namespace detail

/// Runs a function when its scope is left in any way. An exception from the function propagates,
/// unless another exception is already unwinding the stack, in which case it is logged.
///
/// The closure's type is erased, because g++ warns about a file-local type in a coroutine frame
/// when `#line` makes the source look like a header.
class Deferred {
public:
    /// Stores `function` without calling it.
    template <class F> explicit Deferred(F function) : function_(std::move(function)) {}
    Deferred(Deferred const&) = delete;
    Deferred& operator=(Deferred const&) = delete;
    ~Deferred() noexcept(false)
    {
        if (std::uncaught_exceptions() == exceptions_) {
            function_();
            return;
        }
        try {
            function_();
        } catch (...) {
            detail::report_failed_defer();
        }
    }

private:
    std::function<void()> function_;
    int exceptions_ = std::uncaught_exceptions();
};

} // namespace janus
