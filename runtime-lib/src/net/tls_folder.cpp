#include "net/tls_folder.hpp"

#include <openssl/ssl.h>
#include <openssl/x509v3.h>

namespace janus::detail {

namespace {

[[noreturn]] void cannot_use(std::string const& file, std::string const& why)
{
    throw ClusterError("cannot use '" + file + "': " + why);
}

bool is_there(std::string const& path)
{
    std::error_code ignored;
    return std::filesystem::exists(path, ignored);
}

TlsContext new_context()
{
    TlsContext const made(SSL_CTX_new(TLS_method()), &SSL_CTX_free);
    SSL_CTX_set_min_proto_version(made.get(), TLS1_2_VERSION);
    SSL_CTX_set_options(made.get(), SSL_OP_NO_RENEGOTIATION);
    return made;
}

// False if there is none.
bool use_identity(SSL_CTX* context, std::string const& folder)
{
    for (auto const& [chain, key] : {std::pair{"/fullchain.pem", "/privkey.pem"},
                                     {"/cert.pem", "/key.pem"},
                                     {"/tls.crt", "/tls.key"},
                                     {"/node.pem", "/node.key"}}) {
        if (!is_there(folder + chain)) {
            continue;
        }
        if (SSL_CTX_use_certificate_chain_file(context, (folder + chain).c_str()) != 1) {
            cannot_use(folder + chain, tls_error());
        }
        if (SSL_CTX_use_PrivateKey_file(context, (folder + key).c_str(), SSL_FILETYPE_PEM) != 1 ||
            SSL_CTX_check_private_key(context) != 1) {
            cannot_use(folder + key, tls_error());
        }
        return true;
    }
    return false;
}

// Likewise.
bool trust(SSL_CTX* context, std::string const& file)
{
    bool const exists = is_there(file);
    if (exists && SSL_CTX_load_verify_file(context, file.c_str()) != 1) {
        cannot_use(file, tls_error());
    }
    return exists;
}

} // namespace

std::shared_ptr<Certificates> server_certificates(std::string const& folder, Warn warn)
{
    auto const read = [=] {
        TlsContext const made = new_context();
        if (!use_identity(made.get(), folder)) {
            cannot_use(folder,
                       "it has no cert.pem and key.pem. For a trial: janusc cert test " + folder);
        }
        if (X509_cmp_current_time(X509_get0_notAfter(SSL_CTX_get0_certificate(made.get()))) < 0) {
            warn("the certificate in '" + folder +
                 "' has expired, and clients will refuse it. Replace it");
        }
        if (trust(made.get(), folder + "/clients.pem")) {
            SSL_CTX_set_verify(made.get(), SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT,
                               nullptr);
        }
        // Without one, a client with a certificate could not come back.
        unsigned char const name[] = "janus";
        SSL_CTX_set_session_id_context(made.get(), name, sizeof name);
        return made;
    };
    return std::make_shared<Certificates>(folder, read, warn);
}

std::shared_ptr<Certificates> client_certificates(std::string const& folder, Warn warn)
{
    auto const read = [=] {
        TlsContext const made = new_context();
        SSL_CTX_set_verify(made.get(), SSL_VERIFY_PEER, nullptr);
        bool const has_authority = folder != "system" && trust(made.get(), folder + "/ca.pem");
        if (folder != "system" && !use_identity(made.get(), folder) && !has_authority) {
            cannot_use(folder, "it has no ca.pem. For a public server write tls: \"system\"");
        }
        if (!has_authority) {
            SSL_CTX_set_default_verify_paths(made.get());
        }
        return made;
    };
    return std::make_shared<Certificates>(folder, read, std::move(warn));
}

SSL* session_with(Certificates& certificates, std::string const& host)
{
    SSL* const session = certificates.new_session(true);
    if (X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(session), host.c_str()) != 1) {
        SSL_set1_host(session, host.c_str());
        SSL_ctrl(session, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name,
                 const_cast<char*>(host.c_str()));
    }
    return session;
}

} // namespace janus::detail
