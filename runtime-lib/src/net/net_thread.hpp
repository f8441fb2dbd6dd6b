#pragma once
// The thread on which a node talks to the network, and how an actor waits for what happens there.
// Asio stays inside this folder.

#include <functional>
#include <memory>
#include <utility>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <janus/detail/task/spawn_blocking.hpp>
#include <janus/http.hpp>
#include <janus/seams.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

// Shared by a node and its sockets. The thread ends after the last of them, and nobody waits for
// that: a name that is being resolved cannot be interrupted. Any thread.
class NetThread {
public:
    // That of the running actor's node, started at the first call.
    static std::shared_ptr<NetThread> of_this_node();

    explicit NetThread(Log& log);

    boost::asio::io_context& context() const { return *context_; }
    template <class F> void post(F work) const
    {
        // The work may be the last owner of this object, and be done before `post` has returned.
        auto const context = context_;
        boost::asio::post(*context, std::move(work));
    }
    // To the node's log, as long as there is one.
    void warn(std::string_view line);
    void forget_log();

private:
    std::shared_ptr<boost::asio::io_context> const context_;
    boost::asio::executor_work_guard<boost::asio::io_context::executor_type> const work_;
    Lock log_lock_;
    Log* log_;
};

// Something that happens on the network thread and ends with a T or an error. `begin` runs there
// and gets the call; whoever has the result calls `complete` there, once.
template <class T> class NetCall final : public BlockingJob {
public:
    using Begin = std::function<void(std::shared_ptr<NetCall> const&)>;

    explicit NetCall(Begin begin) : begin_(std::move(begin)) {}

    // Simulations call this.
    void run() noexcept override
    {
        result_ = HttpError{HttpError::not_simulable{}};
        finish();
    }
    void start(std::shared_ptr<BlockingJob> const& self) override
    {
        thread_ = NetThread::of_this_node();
        thread_->post([call = std::static_pointer_cast<NetCall>(self)] {
            Begin const begin = std::exchange(call->begin_, nullptr);
            begin(call);
        });
    }
    std::shared_ptr<NetThread> const& thread() const { return thread_; }
    void complete(Result<T, HttpError> result)
    {
        result_ = std::move(result);
        finish();
    }
    Result<T, HttpError> take() { return std::move(result_); }

private:
    std::shared_ptr<NetThread> thread_;
    Begin begin_;
    Result<T, HttpError> result_ = HttpError{HttpError::Timeout{}};
};

template <class T> HttpTask<T> await_network(typename NetCall<T>::Begin begin)
{
    auto call = std::make_shared<NetCall<T>>(std::move(begin));
    BlockingWait waiting(call, WaitsFor::others);
    co_await waiting;
    co_return call->take();
}

HttpError http_error(boost::system::error_code const& error);

} // namespace janus::detail
