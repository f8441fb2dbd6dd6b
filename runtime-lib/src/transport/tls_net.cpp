#include "transport/tls_net.hpp"

#include <array>
#include <filesystem>
#include <utility>

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <janus/seams.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

namespace {

std::string tls_error()
{
    unsigned long const code = ERR_get_error();
    char const* const reason = ERR_reason_error_string(code);
    ERR_clear_error();
    return reason != nullptr ? reason : std::generic_category().message(ERR_GET_REASON(code));
}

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
        std::string const uri(name.d.ia5->data, name.d.ia5->data + name.d.ia5->length);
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
               ? "the certificate does not name spiffe://DOMAIN/janus/" + cluster
               : X509_verify_cert_error_string(verdict);
}

// The settings outlive it.
std::shared_ptr<SSL_CTX> read_context(TlsSettings& settings)
{
    std::shared_ptr<SSL_CTX> const made(SSL_CTX_new(TLS_method()), &SSL_CTX_free);
    SSL_CTX* const context = made.get();
    std::string file;
    auto const path = [&](char const* name) { return (file = settings.folder + name).c_str(); };
    auto const refuse = [&](std::string const& why) {
        throw ClusterError("cannot use '" + file + "': " + why + "\nFor a trial, `janusc cert " +
                           settings.cluster + " FOLDER` makes all three files.");
    };
    if (SSL_CTX_load_verify_file(context, path("/ca.pem")) != 1 ||
        SSL_CTX_use_certificate_chain_file(context, path("/node.pem")) != 1 ||
        SSL_CTX_use_PrivateKey_file(context, path("/node.key"), SSL_FILETYPE_PEM) != 1 ||
        SSL_CTX_check_private_key(context) != 1) {
        refuse(tls_error());
    }
    std::shared_ptr<X509_STORE_CTX> const own(X509_STORE_CTX_new(), &X509_STORE_CTX_free);
    STACK_OF(X509)* intermediates = nullptr;
    SSL_CTX_get0_chain_certs(context, &intermediates);
    X509_STORE_CTX_init(own.get(), SSL_CTX_get_cert_store(context),
                        SSL_CTX_get0_certificate(context), intermediates);
    if (path("/node.pem"); verify_member(own.get(), &settings.cluster) != 1) {
        refuse(verdict_text(X509_STORE_CTX_get_error(own.get()), settings.cluster));
    }
    SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION);
    SSL_CTX_set_num_tickets(context, 0);
    SSL_CTX_set_verify(context, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
    SSL_CTX_set_cert_verify_callback(context, &verify_member, &settings.cluster);
    return made;
}

// One thread reads while another writes, and OpenSSL allows neither that nor two of one kind.
class TlsSession {
public:
    TlsSession(std::unique_ptr<Stream> stream, SSL_CTX* context, bool has_dialled,
               TlsSettings const& settings)
        : plain(std::move(stream)), ssl_(SSL_new(context), &SSL_free), settings_(settings)
    {
        SSL_set_bio(ssl_.get(), BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
        has_dialled ? SSL_set_connect_state(ssl_.get()) : SSL_set_accept_state(ssl_.get());
        SSL_do_handshake(ssl_.get());
        flush();
    }

    void write(std::string_view bytes)
    {
        LockGuard const guard(lock_);
        unsent_ += bytes;
        flush();
    }

    // False: the stream is over, and `text` is worth nothing.
    bool decrypt(std::string_view piece, std::string& text)
    {
        LockGuard const guard(lock_);
        BIO_write(SSL_get_rbio(ssl_.get()), piece.data(), static_cast<int>(piece.size()));
        ERR_clear_error();
        std::array<char, 16'384> record;
        for (std::size_t size = 0; SSL_read_ex(ssl_.get(), record.data(), record.size(), &size);) {
            text.append(record.data(), size);
        }
        int const outcome = SSL_get_error(ssl_.get(), 0);
        if (outcome == SSL_ERROR_SSL) {
            long const verdict = SSL_get_verify_result(ssl_.get());
            settings_.warn(
                "a connection is refused: TLS: " +
                (verdict == X509_V_OK ? tls_error() : verdict_text(verdict, settings_.cluster)) +
                ". All nodes need --tls, with certificates of one authority");
        }
        flush();
        return outcome == SSL_ERROR_WANT_READ;
    }

    std::unique_ptr<Stream> const plain;

private:
    void flush()
    {
        if (!unsent_.empty() && SSL_is_init_finished(ssl_.get())) {
            std::string const text = std::exchange(unsent_, {});
            std::size_t written = 0;
            SSL_write_ex(ssl_.get(), text.data(), text.size(), &written);
        }
        std::array<char, 65'536> piece;
        for (std::size_t size = 0;
             BIO_read_ex(SSL_get_wbio(ssl_.get()), piece.data(), piece.size(), &size);) {
            plain->write({piece.data(), size});
        }
    }

    Lock lock_;
    std::unique_ptr<SSL, void (*)(SSL*)> const ssl_;
    TlsSettings const& settings_;
    std::string unsent_; // until the other side has proved who it is
};

class TlsStream final : public Stream {
public:
    explicit TlsStream(std::shared_ptr<TlsSession> session) : session_(std::move(session)) {}

    void read(Received received) override
    {
        session_->plain->read(
            [open = std::weak_ptr(session_), received](std::string_view piece) mutable {
                std::string text;
                if (auto const session = open.lock(); session == nullptr) {
                    return;
                } else if (piece.empty() || !session->decrypt(piece, text)) {
                    open.reset();
                    received({});
                } else if (!text.empty()) {
                    received(text);
                }
            });
    }
    void write(std::string_view bytes) override { session_->write(bytes); }
    bool poll(std::function<bool()> const& goes_on) override
    {
        return session_->plain->poll(goes_on);
    }

private:
    std::shared_ptr<TlsSession> const session_;
};

class TlsNet final : public Net {
public:
    TlsNet(Net& plain, TlsSettings settings) : plain_(plain), settings_(std::move(settings)) {}

    std::string listen(std::string const& address, Accepted accepted) override
    {
        return plain_.listen(address, [=, this](std::unique_ptr<Stream> stream) {
            accepted(secured(std::move(stream), false));
        });
    }
    void connect(std::string const& address, Connected connected) override
    {
        plain_.connect(address, [=, this](std::unique_ptr<Stream> stream, bool is_refused) {
            connected(stream ? secured(std::move(stream), true) : nullptr, is_refused);
        });
    }
    void after(std::int64_t milliseconds, std::function<void()> call) override
    {
        plain_.after(milliseconds, std::move(call));
    }
    void stop() override { plain_.stop(); }

private:
    using Times = std::array<std::filesystem::file_time_type, 3>;

    Times file_times() const
    {
        auto const of = [this](char const* name) {
            std::error_code ignored;
            return std::filesystem::last_write_time(settings_.folder + name, ignored);
        };
        return {of("/ca.pem"), of("/node.pem"), of("/node.key")};
    }

    std::unique_ptr<Stream> secured(std::unique_ptr<Stream> stream, bool has_dialled)
    {
        try {
            if (Times const now = file_times(); now != read_at_) {
                context_ = read_context(settings_);
                read_at_ = now;
            }
        } catch (ClusterError const& error) { // perhaps only half of them are replaced yet
            std::string const text = error.what();
            settings_.warn(text.substr(0, text.find('\n')) +
                           "; the former certificates stay in use");
        }
        return std::make_unique<TlsStream>(std::make_shared<TlsSession>(
            std::move(stream), context_.get(), has_dialled, settings_));
    }

    Net& plain_;
    TlsSettings settings_;
    Times read_at_ = file_times();
    std::shared_ptr<SSL_CTX> context_ = read_context(settings_);
};

} // namespace

std::unique_ptr<Net> open_tls_net(Net& plain, TlsSettings settings)
{
    return std::make_unique<TlsNet>(plain, std::move(settings));
}

} // namespace janus::detail
