#pragma once
// TLS over another Stream, and the certificates for it. Any thread.

#include <filesystem>
#include <vector>

#include <openssl/types.h>

#include <janus/detail/seams/net.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

using TlsContext = std::shared_ptr<SSL_CTX>;
using Warn = std::function<void(std::string line)>;

// Takes `session` over, which knows its side. `refused` hears why a handshake or a record has
// failed, with the verdict on the other side's certificate.
std::unique_ptr<Stream> secure(std::unique_ptr<Stream> plain, SSL* session,
                               std::function<void(std::string why, long verdict)> refused = {});

// Takes the last one of this thread.
std::string tls_error();

// Read again when a file in their folder changes.
class Certificates {
public:
    // `read` throws ClusterError, and the first time so does this.
    Certificates(std::string folder, std::function<TlsContext()> read, Warn warn)
        : folder_(std::move(folder)), read_(std::move(read)), warn_(std::move(warn))
    {}

    SSL* new_session(bool has_dialled);

private:
    std::vector<std::filesystem::file_time_type> file_times() const;

    std::string const folder_;
    std::function<TlsContext()> const read_;
    Warn const warn_;
    Lock lock_;
    std::vector<std::filesystem::file_time_type> read_at_ = file_times();
    std::vector<std::filesystem::file_time_type> failed_at_ = read_at_;
    TlsContext context_ = read_();
};

} // namespace janus::detail
