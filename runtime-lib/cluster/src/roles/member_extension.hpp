#pragma once
// The interfaces through which optional libraries take part in a cluster.

#include <janus/list.hpp>
#include <janus/task.hpp>

#include "membership/membership.hpp"
#include "message/node_directory.hpp"

namespace janus::detail {

class ClusterMember;
class Peers;

/// The part that a library adds to a member. It is notified of each view after the peers and the
/// placement, so it may send to new members.
class MemberExtension : public MembershipListener {
public:
    /// Called once before the member listens, so that the extension can register its frames.
    virtual void attach(ClusterMember& member) = 0;
    /// Lists the services that other members may use on this node.
    virtual void add_services(MemberProgram&) const {}

    /// Called on the network thread when the member begins to serve.
    virtual void on_serving() {}
    /// Called when the member begins to drain.
    virtual void on_draining() {}
    /// Returns false while the drain must wait for this extension.
    virtual bool may_leave() const { return true; }

protected:
    ~MemberExtension() = default;
};

/// What a process under `--connect` knows about the cluster. Any thread except the network thread
/// may use it.
class ClientDirectory : public NodeDirectory {
public:
    virtual Peers& peers() noexcept = 0;
    /// Returns whether some node can take messages.
    virtual bool is_connected() const = 0;
    /// Implements `cluster.nodes`.
    virtual List<String> node_names() const = 0;
    /// Implements `cluster.node_of`.
    virtual Task<Option<String>> node_of(Address actor) = 0;

protected:
    ~ClientDirectory() = default;
};

/// Returns null unless the runtime is that of a client.
ClientDirectory* client_of(Runtime& runtime) noexcept;

} // namespace janus::detail
