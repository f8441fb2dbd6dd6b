#pragma once
// Acceptor owns a listening port and queues its connections until a task serves them. When the
// connection limit is reached or file descriptors run out, it evicts the connections that have been
// idle for the longest time. Any thread may use it.

#include <deque>

#include "net/network.hpp"

namespace janus::detail {

class Acceptor {
public:
    // Throws NetFailure and ClusterError.
    static std::shared_ptr<Acceptor> open(std::int64_t port, String const& address,
                                          String const& tls, std::int64_t max_connections);
    explicit Acceptor(Network& network) : network_(network) {}
    ~Acceptor() { net_->stop_listening(bound_); }

    std::int64_t port() const { return port_; }
    bool is_secure() const { return certificates_ != nullptr; }
    // Yields the next connection, or null once the acceptor has stopped. Waiting tasks are served
    // in FIFO order.
    Task<std::shared_ptr<Connection>> next();
    // Queues a new or returned connection for the next caller of `next`.
    void enqueue(std::shared_ptr<Connection> connection);
    void stop();
    bool is_stopped() const { return is_stopped_; }
    // Wakes the readers of all connections, so that they check their wait conditions again.
    void wake_all();

private:
    void accepted(std::unique_ptr<Stream> stream);
    // Aborts a batch of idle connections. Returns false if none is idle. The caller holds `lock_`.
    bool evict_idle();

    Network& network_;
    std::shared_ptr<Net> const net_ = network_.net;
    std::shared_ptr<Certificates> certificates_;
    std::int64_t port_ = 0;
    std::size_t max_connections_ = 0;
    std::atomic<bool> is_stopped_{false};

    Lock lock_;
    std::string bound_;
    std::vector<std::weak_ptr<Connection>> connections_;
    std::size_t next_sweep_ = 0;
    std::deque<std::shared_ptr<Connection>> waiting_;
    std::vector<Cell*> waiters_;
    bool has_warned_ = false;
};

} // namespace janus::detail
