#pragma once
// Client is the entry point for hand-written C++ that calls the grains of other processes.

#include <initializer_list>
#include <string>
#include <utility>

#include <janus/options.hpp>
#include <janus/system.hpp>

namespace janus {

/// A system that reaches grains through the nodes of a cluster, or through a single node that
/// listens. It hosts no grain, is not a member, and never opens the store. It may run actors of its
/// own, to which grains can send. Its members may be called on any thread that does not belong to
/// it. See docs/guides/clients.md.
///
/// The client reconnects by itself. While it reaches no node, sends wait and asks may time out. An
/// ask whose link is lost fails with `NodeLost`; see `AskError::maybe_executed()`. The destructor
/// waits for up to `Options::shutdown` until the nodes have received all messages.
class Client : public ActorSystem {
public:
    /// Connects to `addresses`, each of which is the `host:port` of a node, and blocks until one of
    /// the nodes can take messages. `tls` is the folder with the client's certificate. It may be
    /// empty only if all addresses are on this machine.
    /// Throws `ClusterError` with the reason for each address if all nodes refuse the client, or if
    /// none has responded within ten seconds.
    explicit Client(List<String> addresses, std::string tls = {});
    /// Works like the first constructor, for addresses that are written in braces.
    explicit Client(std::initializer_list<String> addresses, std::string tls = {})
        : Client(List<String>(addresses), std::move(tls))
    {}

    /// Works like the first constructor, with the addresses in `options.cluster.connect`. Pass
    /// `Options::from_command_line(argc, argv)` to accept `--connect` and `--tls`.
    explicit Client(Options options, Seams seams = {});
};

} // namespace janus
