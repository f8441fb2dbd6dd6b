#pragma once
// Network: what the sockets of one node share: its Net, the certificates of clients, and
// connections that are kept for their next request. Any thread, unless it waits.

#include <map>

#include "message/node_network.hpp"
#include "net/connection.hpp"
#include "net/socket_certificates.hpp"
#include "net/unfinished_messages.hpp"

namespace janus::detail {

class Acceptor;
class Flusher;

struct Destination {
    std::string host;
    std::int64_t port = 0;
    std::string tls; // the folder; empty: none

    friend auto operator<=>(Destination const&, Destination const&) = default;
};

class Network final : public NodeNetwork {
public:
    // That of the running actor's node, started at the first call. Throws NetFailure.
    static Network& of_this_node();
    explicit Network(Runtime& node_runtime);

    // Throws NetFailure and ClusterError.
    Task<std::shared_ptr<Connection>> dial(Destination to, Deadline deadline);
    // For a few seconds.
    void keep(Destination const& to, std::shared_ptr<Connection> connection);
    // Null if there is none.
    std::shared_ptr<Connection> reuse(Destination const& to);

    // Null in a simulation.
    Flusher* next_flusher();
    void add_acceptor(std::weak_ptr<Acceptor> acceptor);
    std::vector<std::weak_ptr<Acceptor>> acceptors();
    void add_socket(Address cell);
    void remove_socket(Address cell);
    void close_sockets() override;
    void stop() override;

    // A simulation has no TLS: its bytes would differ from run to run.
    bool is_real() const { return runtime.sockets == nullptr; }
    Warn warning() const;

    Runtime& runtime;
    std::shared_ptr<Net> const net;
    UnfinishedMessages unfinished;

private:
    std::shared_ptr<Certificates> certificates_in(std::string const& folder);
    void drop_stale();

    Lock lock_;
    std::map<std::string, std::shared_ptr<Certificates>> certificates_;
    std::multimap<Destination, std::shared_ptr<Connection>> pool_;
    bool is_sweep_scheduled_ = false;
    std::vector<std::weak_ptr<Acceptor>> acceptors_;
    std::vector<Flusher*> flushers_;
    std::map<std::uint32_t, Address> sockets_;
};

// Other machines must not learn what a grain's earlier turns may yet fail to store.
Task<> wait_for_earlier_commits();
/// Logs that a handler or an accept function has failed. `what` is the subject of the sentence,
/// such as "http: the handler of GET /".
void report_failure(std::string_view what, std::exception_ptr const& failure);

} // namespace janus::detail
