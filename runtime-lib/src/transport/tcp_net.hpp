#pragma once
// The real network: TCP, with a thread of its own. Addresses are `host:port` or `[::1]:port`. A
// write goes out on its caller's thread if the socket takes it.

#include <janus/detail/seams/net.hpp>

namespace janus::detail {

// Nodes answer soon, or count as gone.
enum class PeerKind : std::uint8_t { nodes, any_host };

// It outlives its streams.
std::unique_ptr<Net> open_tcp_net(PeerKind peer_kind);

std::string joined_address(std::string const& host, std::string const& port);
// Host and port; the port is empty if it is no such address.
std::pair<std::string, std::string> split_address(std::string const& address);
// Of an address that `listen` gave.
bool is_loopback(std::string const& address);
// The same as others can dial it: for "any", POD_IP or the address on the default route.
std::string reachable_address(std::string const& address);

} // namespace janus::detail
