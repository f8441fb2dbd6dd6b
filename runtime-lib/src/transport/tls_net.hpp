#pragma once
// Mutual TLS 1.3 over another Net. Both sides show a certificate of the folder's authority that
// names `spiffe://DOMAIN/janus/CLUSTER`. A new connection reads the files again if they have
// changed.

#include <janus/detail/seams/net.hpp>

namespace janus::detail {

struct TlsSettings {
    std::string folder; // see TlsFolder
    std::string cluster;
    std::function<void(std::string line)> warn; // on the network's thread
};

// `plain` outlives it. Throws ClusterError if the files would not get this node admitted.
std::unique_ptr<Net> open_tls_net(Net& plain, TlsSettings settings);

} // namespace janus::detail
