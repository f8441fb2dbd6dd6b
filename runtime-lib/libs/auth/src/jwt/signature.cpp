#include "jwt/signature.hpp"

#include <openssl/ec.h>
#include <openssl/rsa.h>

namespace janus::detail {

namespace {

using DigestContext = OpensslPointer<EVP_MD_CTX, EVP_MD_CTX_free>;
using EcdsaSignature = OpensslPointer<ECDSA_SIG, ECDSA_SIG_free>;

unsigned char* writable_bytes(std::string& bytes)
{
    return reinterpret_cast<unsigned char*>(bytes.data());
}

std::string hmac_of(TokenKey const& key, std::string_view text)
{
    std::string mac(static_cast<std::size_t>(key.algorithm->bytes), 0);
    return EVP_Q_mac(nullptr, "HMAC", nullptr, key.algorithm->digest, nullptr, key.secret.begin(),
                     key.secret.view().size(), unsigned_bytes(text), text.size(),
                     writable_bytes(mac), mac.size(), nullptr)
               ? mac
               : "";
}

// Returns a context that `initialise` has prepared for signing or verifying, or null.
DigestContext begin_digest(decltype(&EVP_DigestSignInit_ex) initialise,
                           TokenAlgorithm const& algorithm, EVP_PKEY* pair, OSSL_LIB_CTX* library)
{
    DigestContext context(EVP_MD_CTX_new());
    EVP_PKEY_CTX* settings = nullptr;
    if (!context || !pair ||
        initialise(context.get(), &settings, algorithm.digest, library, nullptr, pair, nullptr) !=
            1) {
        return nullptr;
    }
    if (algorithm.name.starts_with("PS") &&
        (EVP_PKEY_CTX_set_rsa_padding(settings, RSA_PKCS1_PSS_PADDING) <= 0 ||
         EVP_PKEY_CTX_set_rsa_pss_saltlen(settings, RSA_PSS_SALTLEN_DIGEST) <= 0)) {
        return nullptr;
    }
    return context;
}

// OpenSSL has the two numbers of ECDSA in DER, whereas a token has them side by side.
std::string ecdsa_from_der(std::string const& der, int bytes)
{
    unsigned char const* input = unsigned_bytes(der);
    EcdsaSignature const numbers(d2i_ECDSA_SIG(nullptr, &input, std::ssize(der)));
    return numbers ? big_endian(*ECDSA_SIG_get0_r(numbers.get()), bytes) +
                         big_endian(*ECDSA_SIG_get0_s(numbers.get()), bytes)
                   : "";
}

std::string ecdsa_to_der(std::string_view signature, int bytes)
{
    EcdsaSignature const numbers(ECDSA_SIG_new());
    unsigned char const* const input = unsigned_bytes(signature);
    if (!numbers || ECDSA_SIG_set0(numbers.get(), BN_bin2bn(input, bytes, nullptr),
                                   BN_bin2bn(input + bytes, bytes, nullptr)) != 1) {
        return {};
    }
    std::string der(static_cast<std::size_t>(i2d_ECDSA_SIG(numbers.get(), nullptr)), 0);
    unsigned char* output = writable_bytes(der);
    i2d_ECDSA_SIG(numbers.get(), &output);
    return der;
}

// A key draws random numbers from the library in which it was made. A fresh copy also has no
// blinding values left from earlier signatures, so it draws the same amount in every run.
std::shared_ptr<EVP_PKEY> copy_into(OSSL_LIB_CTX* library, EVP_PKEY const* pair)
{
    OSSL_PARAM* exported = nullptr;
    EVP_PKEY_todata(pair, EVP_PKEY_KEYPAIR, &exported);
    OpensslPointer<OSSL_PARAM, OSSL_PARAM_free> const parameters(exported);
    return key_from_parameters(library, EVP_PKEY_get0_type_name(pair), exported);
}

} // namespace

std::string make_signature(TokenKey const& key, std::string_view text, OSSL_LIB_CTX* library)
{
    OpensslErrorScope const errors;
    if (key.pair == nullptr) {
        return hmac_of(key, text);
    }
    auto const pair = library ? copy_into(library, key.pair.get()) : key.pair;
    DigestContext const context =
        begin_digest(&EVP_DigestSignInit_ex, *key.algorithm, pair.get(), library);
    auto size = static_cast<std::size_t>(EVP_PKEY_get_size(key.pair.get()));
    std::string signature(size, 0);
    if (!context || EVP_DigestSign(context.get(), writable_bytes(signature), &size,
                                   unsigned_bytes(text), text.size()) != 1) {
        return {};
    }
    signature.resize(size);
    return key.algorithm->key_type == "EC" ? ecdsa_from_der(signature, key.algorithm->bytes)
                                           : signature;
}

bool is_signed_by(TokenKey const& key, std::string_view text, std::string_view signature)
{
    OpensslErrorScope const errors;
    if (key.pair == nullptr) {
        return !signature.empty() && crypto_equal(String(hmac_of(key, text)), String(signature));
    }
    TokenAlgorithm const& algorithm = *key.algorithm;
    bool const is_ecdsa = algorithm.key_type == "EC";
    if (std::ssize(signature) !=
        (is_ecdsa ? 2 * algorithm.bytes : EVP_PKEY_get_size(key.pair.get()))) {
        return false;
    }
    std::string const encoded =
        is_ecdsa ? ecdsa_to_der(signature, algorithm.bytes) : std::string(signature);
    DigestContext const context =
        begin_digest(&EVP_DigestVerifyInit_ex, algorithm, key.pair.get(), nullptr);
    return context && EVP_DigestVerify(context.get(), unsigned_bytes(encoded), encoded.size(),
                                       unsigned_bytes(text), text.size()) == 1;
}

} // namespace janus::detail
