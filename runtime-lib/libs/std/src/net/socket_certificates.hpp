#pragma once
// What `tls: "folder"` means for a server and for a client. Any thread may call these functions.

#include "transport/tls_folder.hpp"

namespace janus::detail {

/// Returns the certificates of a server. If the folder has an authority for clients, each client
/// must present a certificate of that authority. Throws ClusterError.
std::shared_ptr<Certificates> server_certificates(std::string const& folder, Warn warn);
/// Returns the certificates of a client, which needs no certificate of its own. The client trusts
/// the folder's authority, or the system's authorities if there is none or `folder` is "system".
/// Throws ClusterError.
std::shared_ptr<Certificates> client_certificates(std::string const& folder, Warn warn);
/// Returns a client session in which the server must prove to be `host`, or null if OpenSSL
/// does not accept `host` as a name to verify.
SSL* session_with(Certificates& certificates, std::string const& host);

} // namespace janus::detail
