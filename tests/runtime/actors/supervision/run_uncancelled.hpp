#pragma once
// For tests that continue after a supervisor of the system has given up.

#include <janus/system.hpp>

// Works like `ActorSystem::run`, but the function is not cancelled when a supervisor gives up.
template <class F> auto run_uncancelled(janus::ActorSystem& system, F function)
{
    using namespace janus::detail;
    using T = TaskValue<std::invoke_result_t<F&>>;
    auto const outcome = std::make_shared<Outcome<T>>();
    start_function(system.runtime(), run_function<T>(std::move(function), outcome), true);
    wait_until(system.runtime(), outcome->done);
    if (outcome->failure) {
        std::rethrow_exception(outcome->failure);
    }
    return std::move(*outcome->value);
}
