#pragma once
// Connects Janus with coroutines of Boost.Asio: `async_ask` awaits an actor in an Asio coroutine,
// and `await_asio` awaits Asio in an actor. Neither blocks a thread, and neither runs code of one
// side on a thread of the other. Asio's contexts may have any number of threads.

#include <atomic>
#include <exception>
#include <memory>
#include <type_traits>
#include <utility>

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/strand.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <janus/actor_ref.hpp>
#include <janus/await_callback.hpp>
#include <janus/detail/seams/lock.hpp>
#include <janus/keyed_ask.hpp>
#include <janus/task.hpp>

namespace janus {

namespace detail {

/// Makes a timer expire when the request ends. The request does not hold Asio's handler itself,
/// because it may end after the handler's context has been destroyed.
template <class T> struct AsioRequest final : RequestFor<T> {
    explicit AsioRequest(boost::asio::steady_timer& awaited)
        : RequestFor<T>(CallbackKind::immediate), timer(&awaited)
    {}
    void call() override
    {
        LockGuard const guard(lock);
        if (timer != nullptr) {
            timer->expires_at(boost::asio::steady_timer::time_point());
        }
    }

    Lock lock;                        // guards `timer` and the timer that it points to
    boost::asio::steady_timer* timer; // null once the coroutine has stopped waiting
};

/// The wait of an Asio coroutine for its request. Ending the wait cancels the request.
template <class T> class AsioWait {
public:
    explicit AsioWait(boost::asio::any_io_executor const& executor)
        : timer_(executor, boost::asio::steady_timer::time_point::max()),
          request_(std::make_shared<AsioRequest<T>>(timer_))
    {}
    AsioWait(AsioWait const&) = delete;
    AsioWait& operator=(AsioWait const&) = delete;
    ~AsioWait()
    {
        {
            LockGuard const guard(request_->lock);
            request_->timer = nullptr;
        }
        request_->end(ExternalRequest::State::cancelled);
    }

    std::shared_ptr<AsioRequest<T>> const& request() const { return request_; }

    /// Completes when the request ends, or when Asio cancels the wait.
    template <class Token> auto async_wait(Token token)
    {
        auto const initiate = [this](auto handler) {
            // Another thread may resume the coroutine and destroy `this` before the lock is free.
            auto const kept = request_;
            LockGuard const guard(kept->lock);
            kept->timer->async_wait(std::move(handler));
        };
        return boost::asio::async_initiate<Token, void(boost::system::error_code)>(initiate, token);
    }

    Result<T> take()
    {
        request_->end(ExternalRequest::State::cancelled);
        return request_->take();
    }

private:
    boost::asio::steady_timer timer_;
    std::shared_ptr<AsioRequest<T>> const request_;
};

/// An Asio coroutine that an actor waits for. Only Asio's handlers own it, so that the strand does
/// not outlive its context.
template <class T> class AsioJob : public std::enable_shared_from_this<AsioJob<T>> {
public:
    AsioJob(boost::asio::any_io_executor const& executor, Completer<T> done)
        : strand_(executor), done_(std::move(done))
    {}
    // A context that is destroyed drops its handlers without calling them.
    ~AsioJob()
    {
        if (!has_ended_) {
            done_.fail(std::make_exception_ptr(
                boost::system::system_error(boost::asio::error::operation_aborted)));
        }
    }

    void start(boost::asio::awaitable<T> operation)
    {
        auto const on_end = [self = this->shared_from_this()](std::exception_ptr failure) {
            self->has_ended_ = true;
            if (failure) {
                self->done_.fail(std::move(failure));
            } else {
                self->done_(std::move(*self->value_));
            }
        };
        boost::asio::co_spawn(strand_, perform(std::move(operation)),
                              boost::asio::bind_cancellation_slot(cancellation_.slot(), on_end));
    }

    /// Requests terminal cancellation of an unfinished job when the actor stops waiting for it.
    struct CancelOnExit {
        ~CancelOnExit()
        {
            if (auto const running = job.lock(); running != nullptr && !running->has_ended_) {
                boost::asio::post(running->strand_, [running] {
                    if (!running->has_ended_) {
#pragma push_macro("emit") // Qt defines this name.
#undef emit
                        running->cancellation_.emit(boost::asio::cancellation_type::terminal);
#pragma pop_macro("emit")
                    }
                });
            }
        }
        std::weak_ptr<AsioJob> job;
    };

private:
    // `co_spawn` could pass the value itself, but only if `T` had a default constructor.
    boost::asio::awaitable<void> perform(boost::asio::awaitable<T> operation)
    {
        if constexpr (std::is_void_v<T>) {
            co_await std::move(operation);
            value_.emplace();
        } else {
            T value = co_await std::move(operation);
            value_.emplace(std::move(value));
        }
    }

    boost::asio::strand<boost::asio::any_io_executor> strand_;
    boost::asio::cancellation_signal cancellation_; // used only on the strand
    Completer<T> done_;
    Option<UnitIfVoid<T>> value_;
    std::atomic<bool> has_ended_{false};
};

} // namespace detail

/// Sends a request from an Asio coroutine, and yields the `Result` that `ActorRef::ask` would.
/// The coroutine resumes on its own executor, and the request counts as work of that executor.
/// Fails with `Timeout` after `timeout`, and with `Cancelled` if Asio cancels the coroutine. In
/// both cases the handler may still have run. The actor's system must outlive the coroutine.
template <class M, class Case>
auto async_ask(ActorRef<M> actor, Case message, Duration timeout = default_ask_timeout)
    -> boost::asio::awaitable<Result<detail::ValueOfAsk<Case>>>
{
    static_assert(detail::ProtocolFor<M, Case>::accepts, "the actor does not take this message");
    boost::asio::any_io_executor const executor = co_await boost::asio::this_coro::executor;
    detail::AsioWait<detail::ValueOfAsk<Case>> wait(executor);
    actor.start_request(wait.request(), std::move(message), timeout);
    boost::system::error_code error;
    auto const token = boost::asio::redirect_error(boost::asio::use_awaitable, error);
    co_await wait.async_wait(token);
    co_return wait.take();
}

/// Sends a request like `ask_with_key`, and waits for it like `async_ask`. Cancelling the coroutine
/// also ends the repetitions. If `key` is empty, this is a plain `async_ask`.
template <class M, class Case>
auto async_ask_with_key(ActorRef<M> grain, Case message, String key,
                        Duration timeout = default_ask_timeout)
    -> boost::asio::awaitable<detail::ResultOfAsk<M, Case>>
{
    if (key.is_empty()) {
        auto asking = janus::async_ask(grain, std::move(message), timeout);
        co_return co_await std::move(asking);
    }
    using Protocol = typename detail::ProtocolFor<M, Case>::type;
    boost::asio::any_io_executor const executor = co_await boost::asio::this_coro::executor;
    detail::AsioWait<Bytes> wait(executor);
    detail::post_call_with_key(wait.request(), grain.address(),
                               detail::make_envelope<Protocol>(std::move(message)), std::move(key),
                               timeout);
    boost::system::error_code error;
    auto const token = boost::asio::redirect_error(boost::asio::use_awaitable, error);
    co_await wait.async_wait(token);
    co_return detail::decode_keyed_reply<detail::ResultOfAsk<M, Case>>(wait.take());
}

/// Runs `operation` on a new strand of `executor` while the calling actor, task or `main` waits.
/// Yields its value or throws its exception. If the caller is cancelled or killed, the operation
/// gets a terminal cancellation and is not waited for, so it must own everything that it uses.
/// Stop the system before destroying the executor's context; an operation that is dropped with its
/// context throws `boost::system::system_error`. In a grain the operation starts only after the
/// earlier turns are stored. It cannot be simulated.
template <class T>
Task<T> await_asio(boost::asio::any_io_executor executor, boost::asio::awaitable<T> operation)
{
    typename detail::AsioJob<T>::CancelOnExit guard;
    std::function<void(Completer<T>)> const start = [&](Completer<T> done) {
        auto const job =
            std::make_shared<detail::AsioJob<T>>(std::exchange(executor, {}), std::move(done));
        guard.job = job;
        job->start(std::move(operation));
    };
    Task<T> waiting = janus::await_callback<T>(start);
    co_return co_await waiting;
}

} // namespace janus
