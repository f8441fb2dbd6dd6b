#pragma once
// Network holds what the sockets of one node share: the Net, the client certificates and the pool
// of idle HTTP connections. Any thread may use it, but only an actor or a task may call `dial`.

#include <array>
#include <map>

#include "net/connection.hpp"
#include "net/held_bodies.hpp"
#include "net/socket_certificates.hpp"

namespace janus::detail {

class Acceptor;
class Flusher;

struct Destination {
    std::string host;
    std::int64_t port = 0;
    std::string tls; // the certificate folder, or empty for plain TCP

    friend auto operator<=>(Destination const&, Destination const&) = default;
};

/// The limits that all clients of a port or of a node share.
enum class SharedLimit : std::uint8_t {
    connections,
    open_files,
    unfinished_messages,
    request_bodies,
    unsent_bytes,
    received_responses
};

class Network {
public:
    // Returns the network of the running actor's node, and starts it on first use. Throws
    // NetFailure.
    static Network& of_this_node();
    explicit Network(Runtime& node_runtime);

    // Throws NetFailure and ClusterError.
    Task<std::shared_ptr<Connection>> dial(Destination to, Deadline deadline);
    // Puts a connection into the pool for a few seconds.
    void keep(Destination const& to, std::shared_ptr<Connection> connection);
    // Takes a connection from the pool, or returns null if there is none.
    std::shared_ptr<Connection> reuse(Destination const& to);

    // Returns the flusher for a new socket, or null in a simulation.
    Flusher* next_flusher();
    void add_acceptor(std::weak_ptr<Acceptor> acceptor);
    std::vector<std::weak_ptr<Acceptor>> acceptors();
    void add_socket(Address cell);
    void remove_socket(Address cell);
    // Notifies the sockets' owners and clients, and waits for them for at most half of --shutdown.
    void close_sockets();
    // Stops the network, which wakes no actor afterwards.
    void stop();

    // Returns false in a simulation, which skips TLS because its bytes would differ between runs.
    bool is_real() const { return runtime.sockets == nullptr; }
    Warn warning() const;
    /// Counts the connections that were refused or evicted at a limit, and calls `report_limit`.
    void report_losers(SharedLimit limit, std::vector<ClientId> const& losers);
    /// Logs that a limit is reached, unless that was logged recently.
    void report_limit(SharedLimit limit, std::optional<ClientId> loser);

    Runtime& runtime;
    std::shared_ptr<Net> const net;
    /// The memory of the partly received messages of all sockets.
    std::shared_ptr<SharedBudget> const unfinished = std::make_shared<SharedBudget>();
    /// The memory of the responses and messages that wait for the clients of all ports.
    std::shared_ptr<SharedBudget> const unsent = std::make_shared<SharedBudget>();
    /// The large bodies that count towards `unsent`.
    HeldBodies held_bodies;
    /// The memory of the responses that HTTP clients are receiving, by the address of the server.
    std::shared_ptr<SharedBudget> const responses = std::make_shared<SharedBudget>();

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
    std::array<std::atomic<Deadline>, 6> next_report_{}; // for each SharedLimit
};

/// Logs that a handler or an accept function has failed. `what` is the subject of the sentence,
/// such as "http: the handler of GET /".
void report_failure(std::string_view what, std::exception_ptr const& failure);

} // namespace janus::detail
