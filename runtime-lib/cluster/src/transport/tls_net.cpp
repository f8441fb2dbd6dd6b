#include "transport/tls_net.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <janus/seams.hpp>

#include "transport/tls_folder.hpp"
#include "transport/tls_stream.hpp"

namespace janus::detail {

namespace {

// The path of a SPIFFE id is one of these, followed by the cluster's name.
constexpr std::string_view node_path = "/janus/";
constexpr std::string_view client_path = "/janus-client/";

// Returns the clusters for which the certificate has an id that begins with `role_path`.
std::vector<std::string> clusters_in(X509 const* certificate, std::string_view role_path)
{
    std::shared_ptr<GENERAL_NAMES> const names(
        static_cast<GENERAL_NAMES*>(
            X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr)),
        &GENERAL_NAMES_free);
    std::vector<std::string> clusters;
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
            uri.substr(path).starts_with(role_path)) {
            clusters.push_back(uri.substr(path + role_path.size()));
        }
    }
    return clusters;
}

bool has_role(X509 const* certificate, std::string_view role_path, std::string const& cluster)
{
    return std::ranges::count(clusters_in(certificate, role_path), cluster) != 0;
}

int verify_chain(X509_STORE_CTX* chain, std::string const& cluster, bool may_be_client)
{
    X509 const* const certificate = X509_STORE_CTX_get0_cert(chain);
    if (!has_role(certificate, node_path, cluster) &&
        !(may_be_client && has_role(certificate, client_path, cluster))) {
        X509_STORE_CTX_set_error(chain, X509_V_ERR_APPLICATION_VERIFICATION);
        return 0;
    }
    return X509_verify_cert(chain) == 1 ? 1 : 0;
}

// Whatever listens at an address must be a node.
int verify_other_side(X509_STORE_CTX* chain, void* cluster)
{
    auto const* const session = static_cast<SSL const*>(
        X509_STORE_CTX_get_ex_data(chain, SSL_get_ex_data_X509_STORE_CTX_idx()));
    return verify_chain(chain, *static_cast<std::string*>(cluster), SSL_is_server(session) == 1);
}

std::string verdict_text(long verdict, std::string const& cluster,
                         std::string_view role_path = node_path)
{
    return verdict == X509_V_ERR_APPLICATION_VERIFICATION
               ? fmt::format("the certificate does not name spiffe://DOMAIN{}{}", role_path,
                             cluster)
               : X509_verify_cert_error_string(verdict);
}

std::string certificate_hint(TlsSettings const& settings)
{
    return fmt::format("To create test certificates, run: janusc cert {} FOLDER{}",
                       settings.cluster.empty() ? "CLUSTER" : settings.cluster,
                       settings.is_client ? " --client" : "");
}

// Refuses a certificate that the other side would reject, and fills in the cluster's name.
void check_own_certificate(SSL_CTX* context, TlsFolder const& files, TlsSettings& settings)
{
    X509* const certificate = SSL_CTX_get0_certificate(context);
    for (std::string_view const role_path : {client_path, node_path}) {
        if (auto const named = clusters_in(certificate, role_path);
            settings.cluster.empty() && !named.empty()) {
            settings.cluster = named.front();
        }
    }
    std::shared_ptr<X509_STORE_CTX> const own(X509_STORE_CTX_new(), &X509_STORE_CTX_free);
    STACK_OF(X509)* intermediates = nullptr;
    SSL_CTX_get0_chain_certs(context, &intermediates);
    X509_STORE_CTX_init(own.get(), SSL_CTX_get_cert_store(context), certificate, intermediates);
    if (verify_chain(own.get(), settings.cluster, settings.is_client) == 1) {
        return;
    }
    bool const is_misused =
        !settings.is_client && has_role(certificate, client_path, settings.cluster);
    files.refuse(
        fmt::format("{}. {}",
                    is_misused ? "the certificate is that of a client, and cannot act as a node"
                               : verdict_text(X509_STORE_CTX_get_error(own.get()), settings.cluster,
                                              settings.is_client ? client_path : node_path),
                    certificate_hint(settings)));
}

// `settings` must outlive the context.
TlsContext cluster_context(TlsFolder const& files, TlsSettings& settings)
{
    TlsContext const made(SSL_CTX_new(TLS_method()), &SSL_CTX_free);
    SSL_CTX* const context = made.get();
    if (!files.load_authority(context)) {
        files.refuse_without_authority(certificate_hint(settings));
    }
    if (!files.load_identity(context, settings.is_client ? TlsFolder::Use::cluster_client
                                                         : TlsFolder::Use::cluster)) {
        files.refuse_without_identity(certificate_hint(settings));
    }
    check_own_certificate(context, files, settings);
    SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION);
    SSL_CTX_set_num_tickets(context, 0);
    SSL_CTX_set_verify(context, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
    SSL_CTX_set_cert_verify_callback(context, &verify_other_side, &settings.cluster);
    return made;
}

class TlsNet final : public Net {
public:
    TlsNet(Net& plain, TlsSettings settings) : plain_(plain), settings_(std::move(settings))
    {
        if (settings_.watch) {
            settings_.watch(certificates_);
        }
    }
    // A reload on the network thread uses `settings_`.
    ~TlsNet() override { plain_.stop(); }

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
        TlsCallbacks callbacks{
            [this](std::string const& why, long verdict) { return on_refused(why, verdict); },
            [this](X509 const* certificate) {
                return certificate == nullptr ||
                       !has_role(certificate, node_path, settings_.cluster);
            }};
        return stream ? secure(std::move(stream), certificates_->new_session(has_dialled),
                               certificates_, std::move(callbacks))
                      : nullptr;
    }

    // A client logs nothing here, because it reports the failure together with the address.
    std::string on_refused(std::string const& why, long verdict) const
    {
        if (settings_.is_client) {
            return verdict == X509_V_OK ? why
                                        : "TLS: the node's certificate is refused: " +
                                              verdict_text(verdict, settings_.cluster);
        }
        std::string const reason =
            verdict == X509_V_OK ? why : "TLS: " + verdict_text(verdict, settings_.cluster);
        settings_.warn(fmt::format("a connection is refused: {}. All nodes and clients need --tls, "
                                   "with certificates from the same authority",
                                   reason));
        return reason;
    }

    Net& plain_;
    TlsSettings settings_;
    std::shared_ptr<Certificates> const certificates_ = std::make_shared<Certificates>(
        settings_.folder,
        [this](TlsFolder const& files) { return cluster_context(files, settings_); },
        settings_.warn);
};

} // namespace

std::unique_ptr<Net> open_tls_net(Net& plain, TlsSettings settings)
{
    return std::make_unique<TlsNet>(plain, std::move(settings));
}

} // namespace janus::detail
