#pragma once
// confined(f): a function that uses variables which other code changes too, and that somebody may
// keep. It runs only where it was made: in that actor, task or `main`, or in a task that takes
// turns with it. Called elsewhere it panics. Copies and their end are safe on any thread.

#include <functional>
#include <memory>
#include <source_location>
#include <type_traits>
#include <utility>

#include <janus/detail/scheduler/strand_ref.hpp>

namespace janus {

namespace detail {

// The strand of the code that runs now.
class Home {
public:
    /// With `is_actor`, the home is also limited to the present incarnation of the running actor.
    explicit Home(bool is_actor);
    // Panics if the code that runs now is not among them.
    void check(std::source_location where) const;

private:
    StrandRef strand_;                        // none: of the module, before anything ran
    std::shared_ptr<void const> incarnation_; // null unless the home is an actor
};

} // namespace detail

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

template <class F>
Confined<F> confined(F function, std::source_location where = std::source_location::current())
{
    return Confined<F>(std::move(function), false, where);
}

/// Confines a function that refers to the state of the running actor. Calling it panics unless the
/// caller is that actor or one of its tasks, and also once the actor has been restarted.
template <class F>
Confined<F> confined_to_actor(F function,
                              std::source_location where = std::source_location::current())
{
    return Confined<F>(std::move(function), true, where);
}

} // namespace janus
