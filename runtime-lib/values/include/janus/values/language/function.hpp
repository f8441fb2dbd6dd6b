#pragma once
// Janus's `fn(A) -> R`.

#include <type_traits>
#include <utility>

#include <janus/string.hpp>
#include <janus/values/forward.hpp>
#include <janus/values/memory/intrusive_ptr.hpp>
#include <janus/values/unit.hpp>

namespace janus {

namespace detail {

/// A closure that returns void is accepted for the result Unit, which is how generic code spells
/// void.
template <class F, class R, class... Arguments>
concept InvocableAs =
    Converts<CallResult<F, Arguments...>, R> || std::is_invocable_r_v<R, F, Arguments...> ||
    (std::is_same_v<R, Unit> && std::is_void_v<std::invoke_result_t<F, Arguments...>>);

} // namespace detail

/// A type-erased closure. Copies share the closure, and therefore its captured variables. Calls are
/// as thread-safe as the closure is.
template <class R, class... Arguments> class Function<R(Arguments...)> {
public:
    /// Stores `closure` on the heap.
    template <class F>
        requires(!std::is_same_v<std::remove_cvref_t<F>, Function> &&
                 detail::InvocableAs<std::decay_t<F>&, R, Arguments...>)
    Function(F&& closure) : closure_(new Holder<std::decay_t<F>>(std::forward<F>(closure)))
    {}
    /// Creates an empty function, which must be assigned before it is called.
    Function() noexcept {}
    /// Wraps a closure that receives the resulting function as its first argument. The closure does
    /// not store that function, so there is no reference cycle.
    template <class F> static Function recursive(F closure)
    {
        return Function(new Itself<F>(std::move(closure)));
    }

    /// Calls the closure.
    R operator()(Arguments... arguments) const
    {
        return closure_->call(std::forward<Arguments>(arguments)...);
    }
    String to_text() const { return String("fn"); }
    /// Returns whether one of the two functions is a copy of the other.
    bool is_same(Function const& other) const { return closure_ == other.closure_; }

private:
    struct Callable : detail::RefCounted {
        virtual R call(Arguments... arguments) = 0;
    };
    template <class F> struct Holder final : Callable {
        explicit Holder(F const& from) : closure(from) {}
        explicit Holder(F&& from) : closure(std::move(from)) {}
        R call(Arguments... arguments) override
        {
            if constexpr (std::is_void_v<R>) {
                (void)detail::value_of(closure, std::forward<Arguments>(arguments)...);
            } else {
                return detail::value_of(closure, std::forward<Arguments>(arguments)...);
            }
        }
        F closure;
    };
    // Holds the closure of `recursive`.
    template <class F> struct Itself final : Callable {
        explicit Itself(F&& from) : closure(std::move(from)) {}
        R call(Arguments... arguments) override
        {
            Function const own(this);
            return static_cast<R>(
                detail::value_of(closure, own, std::forward<Arguments>(arguments)...));
        }
        F closure;
    };

    explicit Function(Callable* closure) noexcept : closure_(closure) {}

    detail::IntrusivePtr<Callable> closure_;
};

} // namespace janus
