#include "net/net_thread.hpp"

#include <boost/asio/error.hpp>
#include <boost/beast/core/error.hpp>
#include <janus/detail/scheduler/current.hpp>

#include "message/runtime.hpp"
#include "seams/side_threads.hpp"

namespace janus::detail {

// The node's share of its thread.
class NodeNetwork {
public:
    explicit NodeNetwork(Log& log) : thread(std::make_shared<NetThread>(log)) {}
    NodeNetwork(NodeNetwork const&) = delete;
    NodeNetwork& operator=(NodeNetwork const&) = delete;
    ~NodeNetwork() { thread->forget_log(); }

    std::shared_ptr<NetThread> const thread;
};

std::shared_ptr<NetThread> NetThread::of_this_node()
{
    Runtime& runtime = *current_cell().runtime;
    LockGuard const guard(runtime.network_lock);
    if (runtime.network == nullptr) {
        runtime.network = std::make_shared<NodeNetwork>(runtime.log());
    }
    return runtime.network->thread;
}

NetThread::NetThread(Log& log)
    : context_(std::make_shared<boost::asio::io_context>(1)), work_(context_->get_executor()),
      log_(&log)
{
    run_on_own_thread([context = context_] { context->run(); });
}

void NetThread::warn(std::string_view line)
{
    LockGuard const guard(log_lock_);
    if (log_ != nullptr) {
        log_->write(LogLevel::warning, line);
    }
}

void NetThread::forget_log()
{
    LockGuard const guard(log_lock_);
    log_ = nullptr;
}

HttpError http_error(boost::system::error_code const& error)
{
    namespace failure = boost::asio::error;
    if (error == boost::beast::error::timeout || error == failure::timed_out) {
        return {HttpError::Timeout{}};
    }
    if (error == failure::address_in_use) {
        return {HttpError::AddressInUse{}};
    }
    if (error == failure::connection_refused || error == failure::host_not_found ||
        error == failure::host_unreachable || error == failure::network_unreachable ||
        error == failure::no_data) {
        return {HttpError::Unreachable{}};
    }
    return {HttpError::Failed{String(error.message())}};
}

} // namespace janus::detail
