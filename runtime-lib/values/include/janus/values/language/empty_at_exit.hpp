#pragma once
// Breaks the cycle between a shared variable and a closure in it that captures the variable.

#include <utility>

namespace janus {

/// Used by generated code. Destroys the value of a variable when the scope is left in any way. The
/// variable must outlive this object, and is left moved from.
template <class T> class EmptyAtExit {
public:
    /// Refers to `variable`.
    explicit EmptyAtExit(T& variable) : variable_(variable) {}
    EmptyAtExit(EmptyAtExit const&) = delete;
    EmptyAtExit& operator=(EmptyAtExit const&) = delete;
    ~EmptyAtExit() { [[maybe_unused]] T const dropped = std::move(variable_); }

private:
    T& variable_;
};

} // namespace janus
