#include "transport/tls_stream.hpp"

#include <array>
#include <utility>

#include <openssl/err.h>
#include <openssl/ssl.h>

#include "seams/lock.hpp"
#include "transport/tls_folder.hpp"

namespace janus::detail {

namespace {

constexpr std::size_t record_size = 16'384;

// Serializes access to a session with a lock, because OpenSSL allows no concurrent calls on one.
class TlsSession final : public TlsPeer {
public:
    TlsSession(std::unique_ptr<Stream> stream, SSL* ssl)
        : plain(std::move(stream)), ssl_(ssl, &SSL_free)
    {
        SSL_set_mode(ssl, SSL_MODE_RELEASE_BUFFERS);
        SSL_set_bio(ssl, BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
    }

    void write(std::string_view bytes, bool is_last = false)
    {
        LockGuard const guard(lock_);
        unsent_ += bytes;
        finishes_ = finishes_ || is_last;
        flush();
    }

    // Appends the plaintext to `text`. Returns false if the stream ends after that plaintext.
    bool decrypt(std::string_view piece, std::string& text)
    {
        LockGuard const guard(lock_);
        if (has_failed) {
            return false;
        }
        BIO_write(SSL_get_rbio(ssl_.get()), piece.data(), static_cast<int>(piece.size()));
        ERR_clear_error();
        std::array<char, record_size> record;
        for (std::size_t size = 0; SSL_read_ex(ssl_.get(), record.data(), record.size(), &size);) {
            text.append(record.data(), size);
        }
        int const outcome = SSL_get_error(ssl_.get(), 0);
        if (outcome == SSL_ERROR_SSL) {
            long const verdict = SSL_get_verify_result(ssl_.get());
            failure = "TLS: " +
                      (verdict == X509_V_OK ? tls_error() : X509_verify_cert_error_string(verdict));
            if (callbacks.refused) {
                failure = callbacks.refused(failure, verdict);
            }
            has_failed = true;
        }
        is_established = is_established || SSL_is_init_finished(ssl_.get());
        flush();
        return outcome == SSL_ERROR_WANT_READ;
    }

    bool has_client_certificate()
    {
        LockGuard const guard(lock_);
        return callbacks.is_client && callbacks.is_client(SSL_get0_peer_certificate(ssl_.get()));
    }

    // An unfinished handshake is ended too, because it would still use the former authorities.
    bool close_unless_trusted(SSL_CTX* context) override
    {
        LockGuard const guard(lock_);
        if (has_failed || SSL_get_SSL_CTX(ssl_.get()) == context ||
            (is_established && trusts_peer(context, ssl_.get()))) {
            return false;
        }
        failure = "TLS: the certificate of the other side is no longer trusted";
        has_failed = true;
        plain->abort();
        return true;
    }

    std::unique_ptr<Stream> const plain;
    // The folder stays watched while the connection is open, even after its listener has stopped.
    std::shared_ptr<Certificates> certificates;
    TlsCallbacks callbacks;
    std::function<void()> all_sent;
    std::string failure; // valid once `has_failed` is set
    std::atomic<bool> has_failed{false};
    std::atomic<bool> is_established{false};

private:
    // Encrypts a few records at a time, because OpenSSL's buffer never shrinks.
    void flush()
    {
        std::string const text = is_established ? std::exchange(unsent_, {}) : "";
        for (std::size_t at = 0, written = 0; at < text.size(); at += 3 * record_size) {
            SSL_write_ex(ssl_.get(), text.data() + at, std::min(text.size() - at, 3 * record_size),
                         &written);
            pass_on();
        }
        bool const finishes = is_established && std::exchange(finishes_, false);
        if (finishes) {
            SSL_shutdown(ssl_.get());
        }
        pass_on();
        if (finishes) {
            plain->finish();
        }
    }

    void pass_on()
    {
        std::array<char, 4 * record_size> piece;
        for (std::size_t size = 0;
             BIO_read_ex(SSL_get_wbio(ssl_.get()), piece.data(), piece.size(), &size);) {
            plain->write({piece.data(), size});
        }
    }

    Lock lock_;
    std::unique_ptr<SSL, void (*)(SSL*)> const ssl_;
    std::string unsent_; // plaintext that waits for the handshake to finish
    bool finishes_ = false;
};

class TlsStream final : public Stream {
public:
    explicit TlsStream(std::shared_ptr<TlsSession> session) : session_(std::move(session)) {}

    void read(Received received) override
    {
        std::string nothing;
        session_->decrypt({}, nothing); // On the client's side this sends the ClientHello.
        session_->plain->read(
            [open = std::weak_ptr(session_), received](std::string_view piece) mutable {
                if (auto const session = open.lock();
                    session && !on_received(*session, piece, received)) {
                    open.reset();
                    received({});
                }
            });
    }
    void write(std::string_view bytes) override { session_->write(bytes); }
    void read_through(std::shared_ptr<Poller> const& poller) override
    {
        plain().read_through(poller);
    }
    void pause_reading(bool is_paused) override { plain().pause_reading(is_paused); }
    std::size_t unsent() override { return session_->is_established ? plain().unsent() : 1; }
    std::size_t unacknowledged() override { return plain().unacknowledged(); }
    void on_sent(std::function<void()> sent) override
    {
        plain().on_sent(session_->all_sent = sent);
    }
    void finish() override { session_->write({}, true); }
    void abort() override { plain().abort(); }
    // A missing close_notify is not a failure, because many clients omit it.
    std::string failure() override
    {
        return session_->has_failed ? session_->failure : plain().failure();
    }
    std::string other_address() override { return plain().other_address(); }
    bool has_client_certificate() override { return session_->has_client_certificate(); }

private:
    Stream& plain() const { return *session_->plain; }

    static bool on_received(TlsSession& session, std::string_view piece, Received const& received)
    {
        std::string text;
        bool const was_established = session.is_established;
        bool const should_continue = !piece.empty() && session.decrypt(piece, text);
        if (!was_established && session.is_established && session.all_sent) {
            session.all_sent();
        }
        if (!text.empty()) {
            received(text);
        }
        return should_continue;
    }

    std::shared_ptr<TlsSession> const session_;
};

} // namespace

std::unique_ptr<Stream> secure(std::unique_ptr<Stream> plain, SSL* session,
                               std::shared_ptr<Certificates> const& certificates,
                               TlsCallbacks callbacks)
{
    auto made = std::make_shared<TlsSession>(std::move(plain), session);
    made->callbacks = std::move(callbacks);
    made->certificates = certificates;
    certificates->add_peer(made);
    return std::make_unique<TlsStream>(std::move(made));
}

} // namespace janus::detail
