#include "transport/tls_net.hpp"

#include <utility>

#include <fmt/format.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <janus/seams.hpp>

#include "transport/tls_folder.hpp"
#include "transport/tls_stream.hpp"

namespace janus::detail {

namespace {

bool names_cluster(X509 const* certificate, std::string const& cluster)
{
    std::shared_ptr<GENERAL_NAMES> const names(
        static_cast<GENERAL_NAMES*>(
            X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr)),
        &GENERAL_NAMES_free);
    for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
        GENERAL_NAME const& name = *sk_GENERAL_NAME_value(names.get(), i);
        if (name.type != GEN_URI) {
            continue;
        }
        constexpr std::string_view scheme = "spiffe://";
        unsigned char const* const bytes = ASN1_STRING_get0_data(name.d.ia5);
        std::string const uri(bytes, bytes + ASN1_STRING_length(name.d.ia5));
        std::size_t const path = uri.find('/', scheme.size());
        if (uri.starts_with(scheme) && path != uri.npos &&
            uri.substr(path) == "/janus/" + cluster) {
            return true;
        }
    }
    return false;
}

int verify_member(X509_STORE_CTX* chain, void* cluster)
{
    if (!names_cluster(X509_STORE_CTX_get0_cert(chain), *static_cast<std::string*>(cluster))) {
        X509_STORE_CTX_set_error(chain, X509_V_ERR_APPLICATION_VERIFICATION);
        return 0;
    }
    return X509_verify_cert(chain) == 1 ? 1 : 0;
}

std::string verdict_text(long verdict, std::string const& cluster)
{
    return verdict == X509_V_ERR_APPLICATION_VERIFICATION
               ? fmt::format("the certificate does not name spiffe://DOMAIN/janus/{}", cluster)
               : X509_verify_cert_error_string(verdict);
}

// `cluster` must outlive the context.
TlsContext member_context(TlsFolder const& files, std::string& cluster)
{
    TlsContext const made(SSL_CTX_new(TLS_method()), &SSL_CTX_free);
    SSL_CTX* const context = made.get();
    std::string const hint =
        fmt::format("To create test certificates, run: janusc cert {} FOLDER", cluster);
    if (!files.load_authority(context)) {
        files.refuse_without_authority(hint);
    }
    if (!files.load_identity(context, TlsFolder::Use::cluster)) {
        files.refuse_without_identity(hint);
    }
    std::shared_ptr<X509_STORE_CTX> const own(X509_STORE_CTX_new(), &X509_STORE_CTX_free);
    STACK_OF(X509)* intermediates = nullptr;
    SSL_CTX_get0_chain_certs(context, &intermediates);
    X509_STORE_CTX_init(own.get(), SSL_CTX_get_cert_store(context),
                        SSL_CTX_get0_certificate(context), intermediates);
    if (verify_member(own.get(), &cluster) != 1) {
        files.refuse(fmt::format("{}. {}",
                                 verdict_text(X509_STORE_CTX_get_error(own.get()), cluster), hint));
    }
    SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION);
    SSL_CTX_set_num_tickets(context, 0);
    SSL_CTX_set_verify(context, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
    SSL_CTX_set_cert_verify_callback(context, &verify_member, &cluster);
    return made;
}

class TlsNet final : public Net {
public:
    TlsNet(Net& plain, TlsSettings settings) : plain_(plain), settings_(std::move(settings)) {}

    std::string listen(std::string const& address, Accepted accepted) override
    {
        return plain_.listen(address, [=, this](std::unique_ptr<Stream> stream) {
            accepted(secured(std::move(stream), false));
        });
    }
    void stop_listening(std::string const& address) override { plain_.stop_listening(address); }
    void connect(std::string const& address, Connected connected) override
    {
        plain_.connect(address, [=, this](std::unique_ptr<Stream> stream, bool is_refused) {
            connected(secured(std::move(stream), true), is_refused);
        });
    }
    void after(std::int64_t milliseconds, std::function<void()> call) override
    {
        plain_.after(milliseconds, std::move(call));
    }
    void stop() override { plain_.stop(); }

private:
    std::unique_ptr<Stream> secured(std::unique_ptr<Stream> stream, bool has_dialled)
    {
        auto const refused = [this](std::string const& why, long verdict) {
            std::string const reason =
                verdict == X509_V_OK ? why : "TLS: " + verdict_text(verdict, settings_.cluster);
            settings_.warn(fmt::format("a connection is refused: {}. All nodes need --tls, with "
                                       "certificates from the same authority",
                                       reason));
        };
        return stream ? secure(std::move(stream), certificates_.new_session(has_dialled), refused)
                      : nullptr;
    }

    Net& plain_;
    TlsSettings settings_;
    Certificates certificates_{
        settings_.folder,
        [this](TlsFolder const& files) { return member_context(files, settings_.cluster); },
        settings_.warn};
};

} // namespace

std::unique_ptr<Net> open_tls_net(Net& plain, TlsSettings settings)
{
    return std::make_unique<TlsNet>(plain, std::move(settings));
}

} // namespace janus::detail
