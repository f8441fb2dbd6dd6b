#pragma once
// Some blocks must wait or inspect the outcome when they are left: a nursery, an `errdefer`, or a
// `defer` that waits. A destructor cannot do that. So the block records how it is being left, the
// cleanup runs, and then the recorded exit is taken.

#include <exception>
#include <optional>
#include <type_traits>
#include <utility>

#include <janus/values/unit.hpp>

namespace janus {

namespace detail {

template <class T>
concept HasIsError = requires(T const& value) { value.is_error(); };

} // namespace detail

/// Used by generated code. Records how a block is being left. It is local to one function.
class BlockExit {
public:
    /// The number of the exit that is a `return`.
    static constexpr int by_return = 1;

    /// Records the current exception. Call it in a `catch (...)`.
    void fail() noexcept { failure_ = std::current_exception(); }
    /// Records the number of an early exit, which must not be 0.
    void record_exit(int exit_number) noexcept { exit_number_ = exit_number; }
    /// Returns the number of the recorded exit, or 0 if there is none.
    int exit_number() const noexcept { return exit_number_; }
    /// Returns whether an exception is recorded.
    bool failed() const noexcept { return failure_ != nullptr; }
    /// Returns whether the block was left before its end, by a jump or an exception.
    bool is_early() const noexcept { return exit_number_ != 0 || failed(); }
    /// Returns the recorded exception, or null.
    std::exception_ptr const& failure() const noexcept { return failure_; }
    /// Replaces the exception. Null also clears the recorded exit.
    void set_failure(std::exception_ptr failure) noexcept
    {
        failure_ = std::move(failure);
        if (failure_ == nullptr) {
            exit_number_ = 0;
        }
    }
    /// Throws and clears the recorded exception, if there is one.
    void rethrow()
    {
        if (failure_) {
            std::rethrow_exception(std::exchange(failure_, nullptr));
        }
    }

private:
    std::exception_ptr failure_;
    int exit_number_ = 0;
};

/// Used by generated code. A `BlockExit` that can also hold the function's return value.
template <class R = void> class ScopeExit : public BlockExit {
public:
    /// The type of the return value, which is `Unit` for `void`.
    using Value = std::conditional_t<std::is_void_v<R>, Unit, R>;

    /// Records `return value`.
    void record_return(Value value)
    {
        value_.emplace(std::move(value));
        record_exit(by_return);
    }
    /// Returns the value that `record_return` has recorded.
    Value take() { return *std::move(value_); }
    /// Returns whether the block was left by an exception or by returning an error.
    bool is_error() const
    {
        if constexpr (detail::HasIsError<Value>) {
            if (value_ && value_->is_error()) {
                return true;
            }
        }
        return failed();
    }

private:
    std::optional<Value> value_;
};

} // namespace janus
