#pragma once
// `ask_with_key`, a request to a grain that is safe to repeat.

#include <string_view>
#include <utility>

#include <janus/actor_ref.hpp>
#include <janus/bytes.hpp>
#include <janus/detail/values/components.hpp>
#include <janus/detail/wire/wire_type.hpp>
#include <janus/option.hpp>
#include <janus/task.hpp>

namespace janus {

namespace detail {

// Encodes the message and frees its envelope at once. The task yields the encoded reply.
JANUS_NEEDS_GRAINS Task<Result<Bytes>> call_with_key(Address grain, Envelope* message, String key,
                                                     Duration timeout);
// Works like `call_with_key` for a thread that runs no actor. Ending the request ends the
// repetitions.
JANUS_NEEDS_GRAINS void post_call_with_key(std::shared_ptr<RequestFor<Bytes>> const& request,
                                           Address grain, Envelope* message, String key,
                                           Duration timeout);
// Says who gets a stored reply. For a browser, the fields that this version does not know are
// skipped.
enum class ReplyFor : bool { program, browser };
// Returns the caller's error if the bytes are not a value of that type.
Option<AskError> load_reply(std::string_view bytes, void* value, WireType const& type,
                            ReplyFor user = ReplyFor::program);

template <class M, class P>
using ResultOfAsk = decltype(std::declval<ActorRef<M>>().ask(std::declval<P>()).await_resume());

template <class Outcome> Outcome decode_keyed_reply(Result<Bytes> const& reply)
{
    if (reply.is_error()) {
        return Outcome(reply.error());
    }
    using Value = typename Outcome::value_type;
    auto value = detail::default_to_decode<Value>();
    if (Option<AskError> const error =
            detail::load_reply(reply->view(), &value, wire_type<Value>)) {
        return Outcome(*error);
    }
    return Outcome(std::move(value));
}

} // namespace detail

/// Sends a request like `ActorRef::ask`, and returns a task that yields its result. The grain
/// commits at most one turn for `key`, and gives every repetition the same reply, which may be an
/// error of the handler. It remembers the key for an hour, or for `key_retention_ms` in its
/// `actor_traits`. If `key` is `none` or empty, this is a plain `ask`.
///
/// Until `timeout`, the request is repeated after `NodeLost` and `StorageFailed`. If any attempt
/// may have run, so may the call as a whole; see `AskError::maybe_executed()`. It fails with
/// `Overloaded` while the grain holds 32 MiB of replies. It fails with `AskError::Failed` and the
/// name `KeyReused` if the key was used for another message, `KeyTooLong` if it has more than 256
/// bytes, and `KeyNotSupported` if the grain is not stored after every turn.
///
/// Panics if `grain` is a plain actor, or if the message cannot be stored. Call it from an actor, a
/// task or `main`. Other threads use `ask_blocking_with_key` or `async_ask_with_key`.
template <class M, class P>
    requires detail::ProtocolFor<M, P>::accepts
Task<detail::ResultOfAsk<M, P>> ask_with_key(ActorRef<M> grain, P message, Option<String> key,
                                             Duration timeout = default_ask_timeout)
{
    using Outcome = detail::ResultOfAsk<M, P>;
    if (key.is_none() || key->is_empty()) {
        auto asking = grain.ask(std::move(message), timeout);
        Outcome outcome = co_await asking;
        co_return outcome;
    }
    using Protocol = typename detail::ProtocolFor<M, P>::type;
    Task<Result<Bytes>> calling = detail::call_with_key(
        grain.address(), detail::make_envelope<Protocol>(std::move(message)), *key, timeout);
    Result<Bytes> const reply = co_await calling;
    co_return detail::decode_keyed_reply<Outcome>(reply);
}

/// Sends a request like `ask_with_key`, but blocks the calling thread and returns the result. If
/// `key` is empty, this is a plain `ask_blocking`. Panics if it is called on a worker thread of the
/// actor system.
template <class M, class P>
    requires detail::ProtocolFor<M, P>::accepts
detail::ResultOfAsk<M, P> ask_blocking_with_key(ActorRef<M> grain, P message, String key,
                                                Duration timeout = default_ask_timeout)
{
    if (key.is_empty()) {
        return grain.ask_blocking(std::move(message), timeout);
    }
    using Protocol = typename detail::ProtocolFor<M, P>::type;
    detail::ExternalRequest::check_may_block("ask_blocking_with_key");
    auto const request =
        std::make_shared<detail::RequestFor<Bytes>>(detail::CallbackKind::unblocks);
    detail::post_call_with_key(request, grain.address(),
                               detail::make_envelope<Protocol>(std::move(message)), std::move(key),
                               timeout);
    request->wait();
    return detail::decode_keyed_reply<detail::ResultOfAsk<M, P>>(request->take());
}

} // namespace janus
