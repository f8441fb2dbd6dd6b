#pragma once
// Acceptor owns a listening port and queues its connections until a task serves them. At the
// connection limit, a SharedBudget chooses the connection to close. Any thread may use it.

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
    // Aborts a batch of idle connections on every port, because all ports share the descriptors.
    void free_descriptors();

    Network& network_;
    std::shared_ptr<Net> const net_ = network_.net;
    std::shared_ptr<Certificates> certificates_;
    std::int64_t port_ = 0;
    // Comparing all connections would make each refusal expensive. A sample of this size misses a
    // client that has 2 % of them less than once in 100 times.
    static constexpr std::size_t eviction_sample = 256;
    std::shared_ptr<SharedBudget> const budget_ = std::make_shared<SharedBudget>(eviction_sample);
    std::size_t max_connections_ = 0;
    SharedLimit limit_ = SharedLimit::connections; // the source of `max_connections_`
    std::atomic<bool> is_stopped_{false};

    Lock lock_;
    std::string bound_;
    std::vector<std::weak_ptr<Connection>> connections_;
    std::size_t next_sweep_ = 0;
    std::deque<std::shared_ptr<Connection>> waiting_;
    std::vector<Cell*> waiters_;
};

} // namespace janus::detail
