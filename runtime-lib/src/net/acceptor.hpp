#pragma once
// Acceptor: a port, and the connections that wait there for somebody to serve them. Where there are
// too many, or no file handles, those go that have been idle for longest. Any thread.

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
    // Who has waited longest gets it. Null once it is stopped.
    Task<std::shared_ptr<Connection>> next();
    // For whoever serves next.
    void enqueue(std::shared_ptr<Connection> connection);
    void stop();
    bool is_stopped() const { return is_stopped_; }
    // Their readers look again at what they wait for.
    void wake_all();

private:
    void accepted(std::unique_ptr<Stream> stream);
    // Under the lock. False if none is idle.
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
