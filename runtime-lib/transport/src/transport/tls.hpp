#pragma once
// TLS over another Stream, and the mutual TLS between the nodes of a cluster over another Net.

#include <openssl/types.h>

#include <janus/detail/seams/net.hpp>

namespace janus::detail {

class Certificates;

// -- streams, which any thread may use

/// The links of a cluster use these callbacks. Either may be empty.
struct TlsCallbacks {
    /// Called when the handshake or a record fails, with the reason and with OpenSSL's verification
    /// result for the peer's certificate. It returns the text for `Stream::failure`.
    std::function<std::string(std::string why, long verdict)> refused;
    /// Implements `Stream::has_client_certificate` for a certificate that has been verified.
    std::function<bool(X509 const* certificate)> is_client;
};

/// Returns a stream that encrypts `plain`. Takes ownership of `session`, which `certificates` must
/// have made.
std::unique_ptr<Stream> secure(std::unique_ptr<Stream> plain, SSL* session,
                               std::shared_ptr<Certificates> const& certificates,
                               TlsCallbacks callbacks = {});

// -- the network of a cluster
// Mutual TLS 1.3 over another Net. Both sides present a certificate that is signed by the folder's
// authority and names `spiffe://DOMAIN/janus/CLUSTER`. The side that dials may instead name
// `spiffe://DOMAIN/janus-client/CLUSTER`, which allows it to be only a client. The files are
// reloaded for a new connection if they have changed.

struct TlsSettings {
    std::string folder;  // see TlsFolder
    std::string cluster; // if it is empty, this side's own certificate decides
    std::function<void(std::string line)> warn; // called on the network thread
    bool is_client = false;
    /// Receives the loaded certificates. Only callbacks of the plain Net may reload them.
    std::function<void(std::shared_ptr<Certificates> const&)> watch = nullptr;
};

/// Returns a network whose connections use mutual TLS. `plain` must outlive the result, whose
/// destructor stops it. Throws ClusterError if other nodes would reject this node's certificate.
std::unique_ptr<Net> open_tls_net(Net& plain, TlsSettings settings);

} // namespace janus::detail
