#pragma once
// confined(f) wraps a closure that shares mutable variables with its creator and may escape. The
// closure runs only in the actor, task or `main` that created it, or in a task on the same strand,
// and panics elsewhere. Any thread may copy or destroy it.

#include <functional>
#include <memory>
#include <source_location>
#include <type_traits>
#include <utility>

#include <janus/detail/scheduler/strand_ref.hpp>

namespace janus {

namespace detail {

// Remembers the strand on which it was constructed.
class Home {
public:
    /// With `is_actor`, the home is also limited to the present incarnation of the running actor.
    explicit Home(bool is_actor);
    // Panics unless the caller runs in this home.
    void check(std::source_location where) const;

private:
    StrandRef strand_;                        // empty if created during module initialisation
    std::shared_ptr<void const> incarnation_; // null unless the home is an actor
};

} // namespace detail

/// The closure that `confined` and `confined_to_actor` return.
template <class F> class Confined {
public:
    Confined(F function, bool is_of_actor, std::source_location where)
        : function_(std::move(function)), where_(where), home_(is_of_actor)
    {}

    template <class... Arguments>
    std::invoke_result_t<F const&, Arguments...> operator()(Arguments&&... arguments) const
    {
        home_.check(where_);
        return std::invoke(function_, std::forward<Arguments>(arguments)...);
    }

private:
    F function_;
    std::source_location where_;
    detail::Home home_;
};

/// Confines a function to the caller's strand. A call from elsewhere panics and names `where`.
template <class F>
Confined<F> confined(F function, std::source_location where = std::source_location::current())
{
    return Confined<F>(std::move(function), /*is_of_actor=*/false, where);
}

/// Confines a function that refers to the state of the running actor. Calling it panics unless the
/// caller is that actor or one of its tasks, and also once the actor has been restarted.
template <class F>
Confined<F> confined_to_actor(F function,
                              std::source_location where = std::source_location::current())
{
    return Confined<F>(std::move(function), /*is_of_actor=*/true, where);
}

} // namespace janus
