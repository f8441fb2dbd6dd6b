#pragma once
// `ask_future`. Only this header includes <future>, which is slow to compile.

#include <future>
#include <memory>
#include <utility>

#include <janus/actor_ref.hpp>

namespace janus {

/// Sends a request like `ActorRef::ask` with a callback, and returns a future for the `Result`. The
/// future becomes ready at the latest after `timeout`, and never holds an exception. Any thread may
/// call this function, but an actor must not wait for the future.
template <class M, class P>
    requires detail::ProtocolFor<M, P>::accepts
auto ask_future(ActorRef<M> const& actor, P message, Duration timeout = default_ask_timeout)
{
    using T = detail::ValueOfAsk<P>;
    std::promise<Result<T>> promise;
    auto future = promise.get_future();
    auto fulfil = [kept = std::move(promise)](Result<T> result) mutable {
        kept.set_value(std::move(result));
    };
    actor.start_request(std::make_shared<detail::CallbackRequest<T, decltype(fulfil)>>(
                            detail::CallbackKind::immediate, std::move(fulfil)),
                        std::move(message), timeout);
    return future;
}

} // namespace janus
