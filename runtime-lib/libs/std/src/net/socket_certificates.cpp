#include "net/socket_certificates.hpp"

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

namespace janus::detail {

namespace {

TlsContext new_context()
{
    TlsContext const made(SSL_CTX_new(TLS_method()), &SSL_CTX_free);
    SSL_CTX_set_min_proto_version(made.get(), TLS1_2_VERSION);
    SSL_CTX_set_options(made.get(), SSL_OP_NO_RENEGOTIATION);
    return made;
}

} // namespace

std::shared_ptr<Certificates> server_certificates(std::string const& folder, Warn warn)
{
    auto const load = [](TlsFolder const& files) {
        TlsContext const made = new_context();
        if (!files.load_identity(made.get(), TlsFolder::Use::socket)) {
            files.refuse_without_identity(
                fmt::format("To create test certificates, run: janusc cert test {}", files.path()));
        }
        if (files.load_client_authority(made.get())) {
            SSL_CTX_set_verify(made.get(), SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT,
                               nullptr);
        }
        // Without a session id context, a client with a certificate cannot resume its session.
        unsigned char const name[] = "janus";
        SSL_CTX_set_session_id_context(made.get(), name, sizeof name);
        return made;
    };
    return std::make_shared<Certificates>(folder, load, std::move(warn));
}

std::shared_ptr<Certificates> client_certificates(std::string const& folder, Warn warn)
{
    auto const load = [](TlsFolder const& files) {
        TlsContext const made = new_context();
        SSL_CTX_set_verify(made.get(), SSL_VERIFY_PEER, nullptr);
        bool const is_folder = files.path() != "system";
        bool const has_authority = is_folder && files.load_authority(made.get());
        if (is_folder && !files.load_identity(made.get(), TlsFolder::Use::socket) &&
            !has_authority) {
            files.refuse_without_authority("For a public server write tls: \"system\"");
        }
        if (!has_authority) {
            SSL_CTX_set_default_verify_paths(made.get());
        }
        return made;
    };
    return std::make_shared<Certificates>(folder, load, std::move(warn));
}

SSL* session_with(Certificates& certificates, std::string const& host)
{
    SSL* const session = certificates.new_session(true);
    X509_VERIFY_PARAM* const expected = SSL_get0_param(session);
    if (X509_VERIFY_PARAM_set1_ip_asc(expected, host.c_str()) == 1) {
        return session;
    }
    // A session without an expected name would accept the certificate of any host.
    if (host.empty() || X509_VERIFY_PARAM_set1_host(expected, host.data(), host.size()) != 1) {
        SSL_free(session);
        ERR_clear_error();
        return nullptr;
    }
    SSL_ctrl(session, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name,
             const_cast<char*>(host.c_str()));
    return session;
}

} // namespace janus::detail
