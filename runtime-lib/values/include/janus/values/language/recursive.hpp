#pragma once
// Janus's nested `func`.

#include <utility>

namespace janus {

/// Used by generated code. A closure that can call itself, because `F` receives this object before
/// its other arguments. It is as thread-safe as `F` is.
template <class F> class Recursive {
public:
    /// Wraps a function whose first parameter receives this object.
    explicit Recursive(F function) : function_(std::move(function)) {}

    template <class... Arguments> decltype(auto) operator()(Arguments&&... arguments) const
    {
        return function_(*this, std::forward<Arguments>(arguments)...);
    }

private:
    F function_;
};

template <class F> Recursive(F) -> Recursive<F>;

} // namespace janus
