#pragma once
// What `tls: "folder"` means. The folder has a certificate and its key, under the names that
// certbot, Kubernetes or `janusc cert` give them, or as cert.pem and key.pem. Any thread; the first
// two throw ClusterError.

#include "transport/tls_stream.hpp"

namespace janus::detail {

// With a clients.pem there, each client must show a certificate of that authority.
std::shared_ptr<Certificates> server_certificates(std::string const& folder, Warn warn);
// It trusts ca.pem, or without one whom the system does, and needs no certificate of its own.
// "system" is no folder.
std::shared_ptr<Certificates> client_certificates(std::string const& folder, Warn warn);
// The server must prove to be `host`.
SSL* session_with(Certificates& certificates, std::string const& host);

} // namespace janus::detail
