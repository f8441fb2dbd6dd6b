#pragma once
// Lets an actor call the store.

#include <functional>
#include <utility>

#include "actor/activation.hpp"
#include "actor/cold_state.hpp"
#include "task/until.hpp"

namespace janus::detail {

/// Runs `call(done)`, which must pass `done` to one method of the store, and yields what the store
/// reports. A grain first waits for the commits of its earlier turns, so that it reads its own
/// writes. Throws Cancelled if the waiting task is cancelled first.
template <class T> Task<T> call_store(std::function<void(std::function<void(T)>)> call)
{
    Task<> storing = wait_for_earlier_commits();
    co_await storing;
    Completion<T> const completion;
    call(completion.callback());
    auto waiting = completion.wait(no_deadline, WaitsFor::io);
    co_await waiting;
    co_return std::move(completion.result());
}

} // namespace janus::detail
