#include "transport/tls_context.hpp"

#include <algorithm>
#include <array>
#include <ctime>
#include <memory>

#include <openssl/err.h>
#include <openssl/ssl.h>

namespace janus::detail {

namespace {

std::vector<std::shared_ptr<X509>> authorities_of(SSL_CTX* context)
{
    std::vector<std::shared_ptr<X509>> authorities;
    STACK_OF(X509)* const all = X509_STORE_get1_all_certs(SSL_CTX_get_cert_store(context));
    for (int i = 0; i < sk_X509_num(all); ++i) {
        authorities.emplace_back(sk_X509_value(all, i), &X509_free);
    }
    sk_X509_free(all);
    return authorities;
}

CertificateValidity validity_of(X509 const* certificate, bool is_authority)
{
    auto const seconds_of = [](ASN1_TIME const* instant) {
        std::tm parts{};
        ASN1_TIME_to_tm(instant, &parts);
        return static_cast<std::int64_t>(::timegm(&parts));
    };
    std::array<char, 128> subject{};
    X509_NAME_oneline(X509_get_subject_name(certificate), subject.data(),
                      static_cast<int>(subject.size()));
    return {is_authority, subject.data(), seconds_of(X509_get0_notBefore(certificate)),
            seconds_of(X509_get0_notAfter(certificate))};
}

} // namespace

std::vector<CertificateValidity> certificates_of(SSL_CTX* context)
{
    std::vector<CertificateValidity> found;
    if (X509 const* const own = SSL_CTX_get0_certificate(context)) {
        found.push_back(validity_of(own, false));
        STACK_OF(X509)* intermediates = nullptr;
        SSL_CTX_get0_chain_certs(context, &intermediates);
        for (int i = 0; i < sk_X509_num(intermediates); ++i) {
            found.push_back(validity_of(sk_X509_value(intermediates, i), true));
        }
    }
    // A bundle of public authorities always has some that expire, and that no peer needs.
    constexpr std::size_t max_private_authorities = 16;
    if (auto const trusted = authorities_of(context); trusted.size() <= max_private_authorities) {
        for (auto const& authority : trusted) {
            found.push_back(validity_of(authority.get(), true));
        }
    }
    return found;
}

bool trusts_less(SSL_CTX* next, SSL_CTX* former)
{
    auto const kept = authorities_of(next);
    auto const is_kept = [&](auto const& authority) {
        return std::ranges::any_of(
            kept, [&](auto const& one) { return X509_cmp(one.get(), authority.get()) == 0; });
    };
    return SSL_CTX_get_verify_mode(next) != SSL_CTX_get_verify_mode(former) ||
           !std::ranges::all_of(authorities_of(former), is_kept);
}

bool trusts_peer(SSL_CTX* context, SSL const* session)
{
    if (SSL_CTX_get_verify_mode(context) == SSL_VERIFY_NONE) {
        return true;
    }
    X509* const peer = SSL_get0_peer_certificate(session);
    std::shared_ptr<X509_STORE_CTX> const chain(X509_STORE_CTX_new(), &X509_STORE_CTX_free);
    if (peer == nullptr || X509_STORE_CTX_init(chain.get(), SSL_CTX_get_cert_store(context), peer,
                                               SSL_get_peer_cert_chain(session)) != 1) {
        return false;
    }
    X509_STORE_CTX_set_flags(chain.get(), X509_V_FLAG_NO_CHECK_TIME);
    bool const is_trusted = X509_verify_cert(chain.get()) == 1;
    ERR_clear_error();
    return is_trusted;
}

} // namespace janus::detail
