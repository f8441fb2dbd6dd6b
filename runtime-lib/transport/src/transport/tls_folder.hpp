#pragma once
// A folder of certificates, as `tls:` of a socket and `--tls` of a cluster name one, and the
// OpenSSL contexts that are made from it. Only this file knows what the files in such a folder are
// called.

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <openssl/types.h>

#include "seams/lock.hpp"

namespace janus::detail {

// -- the certificates of an OpenSSL context, on any thread

/// Describes when a certificate is valid, in seconds since 1970.
struct CertificateValidity {
    bool is_authority = false;
    std::string subject;
    std::int64_t not_before = 0;
    std::int64_t not_after = 0;
};

/// Returns whether `context` trusts the peer of a session that another context has made. It ignores
/// expiry, because the peer may have renewed its certificate since the handshake.
bool trusts_peer(SSL_CTX* context, SSL const* session);

// -- folders

using TlsContext = std::shared_ptr<SSL_CTX>;
using Warn = std::function<void(std::string line)>;

/// Loads the files of a folder into OpenSSL contexts. The files may have the names that certbot,
/// Kubernetes or `janusc cert` give them, and may be symbolic links. Each `load_` method returns
/// false if the folder has no such file, and throws ClusterError if the file cannot be used.
class TlsFolder {
public:
    /// Decides between several certificates in one folder: a node prefers `node.pem`, a client of a
    /// cluster prefers `client.pem`, and a socket prefers any other.
    enum class Use { socket, cluster, cluster_client };
    /// The device, inode, size and change time (seconds and nanoseconds) of each file.
    using Version = std::vector<std::array<std::int64_t, 5>>;

    explicit TlsFolder(std::string path) : path_(std::move(path)) {}

    std::string const& path() const { return path_; }

    /// Loads the certificate chain that this side presents, and its private key.
    bool load_identity(SSL_CTX* context, Use use) const;
    /// Loads the authority that signs the servers, or the nodes of a cluster.
    bool load_authority(SSL_CTX* context) const;
    /// Loads the authority whose certificates a server demands of its clients.
    bool load_client_authority(SSL_CTX* context) const;

    /// Throws a ClusterError that names the folder.
    [[noreturn]] void refuse(std::string const& reason) const;
    /// Throws a ClusterError that lists the names a certificate may have, followed by `hint`.
    [[noreturn]] void refuse_without_identity(std::string const& hint) const;
    /// Throws a ClusterError that lists the names an authority may have, followed by `hint`.
    [[noreturn]] void refuse_without_authority(std::string const& hint) const;

    /// Returns a value that changes whenever one of the files is written, replaced, added or
    /// removed.
    Version version() const;

private:
    std::string path_;
};

/// An open connection, whose peer can be verified again.
class TlsPeer {
public:
    /// Aborts the connection unless `context` trusts the peer. Returns whether it has done so.
    virtual bool close_unless_trusted(SSL_CTX* context) = 0;

protected:
    ~TlsPeer() = default;
};

/// Keeps the context that was made from a folder, and makes it again when the folder has changed.
/// Any thread may use it.
class Certificates {
public:
    using Load = std::function<TlsContext(TlsFolder const&)>;

    /// Calls `load` and passes its ClusterError on. When a later call fails, `warn` is told once
    /// and the former context stays in use.
    Certificates(std::string folder, Load load, Warn warn);

    /// Returns a new session, which the caller owns. It is the client's side if `has_dialled`.
    SSL* new_session(bool has_dialled);
    /// Remembers a connection that uses a session of this object.
    void add_peer(std::weak_ptr<TlsPeer> peer);
    /// Returns the connections that were added, some of which may have been closed.
    std::vector<std::weak_ptr<TlsPeer>> peers();

    /// Reloads files that have changed and have then stayed the same since the previous call.
    /// Returns whether any reload since that call may have withdrawn the trust in a peer.
    bool poll();
    /// Returns the context that was loaded last.
    TlsContext context();
    /// Describes the certificates that are in use.
    std::vector<CertificateValidity> validities();
    std::string const& path() const { return folder_.path(); }

private:
    void reload();
    void reload_if_changed(TlsFolder::Version const& version);

    TlsFolder const folder_;
    Load const load_;
    Warn const warn_;
    Lock lock_;
    TlsFolder::Version loaded_version_; // of the files that `context_` was made from
    TlsFolder::Version warned_version_; // of the files that last failed to load
    TlsFolder::Version polled_version_; // of the files at the previous `poll`
    TlsContext context_;
    std::vector<CertificateValidity> validities_;
    bool has_withdrawn_trust_ = false; // since the previous `poll`
    std::vector<std::weak_ptr<TlsPeer>> peers_;
};

/// Returns the reason for this thread's OpenSSL error, and clears the error queue.
std::string tls_error();

} // namespace janus::detail
