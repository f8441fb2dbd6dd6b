#pragma once
// The real network: TCP with one background thread. Addresses have the form `host:port` or
// `[::1]:port`. A write is sent on the caller's thread if the kernel's buffer has space.

#include <janus/detail/seams/net.hpp>

namespace janus::detail {

// Selects the timeouts. A cluster node that does not respond soon counts as failed, whereas other
// hosts may be slow.
enum class PeerKind : std::uint8_t { nodes, any_host };

// The Net must outlive its streams.
std::unique_ptr<Net> open_tcp_net(PeerKind peer_kind);

std::string joined_address(std::string const& host, std::string const& port);
// Returns the host and the port. Both are empty if the address is malformed.
std::pair<std::string, std::string> split_address(std::string const& address);
// Returns whether `host:port` names a loopback address. The only such host name is `localhost`.
bool is_loopback(std::string const& address);
// Returns an address that other machines can dial. A wildcard host is replaced by `POD_IP`, or else
// by the local address of the default route. Throws ClusterError if there is neither.
std::string reachable_address(std::string const& address);

} // namespace janus::detail
