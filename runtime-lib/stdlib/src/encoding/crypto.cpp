// Digests and secure random bytes.

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/rand.h>

#include <janus/detail/scheduler/current.hpp>
#include <janus/encoding.hpp>
#include <janus/process.hpp>

#include "message/runtime.hpp"

namespace janus {

namespace {

void check_openssl(bool has_worked)
{
    if (!has_worked) {
        panic("", "an OpenSSL call failed; check the OpenSSL configuration", {});
    }
}

} // namespace

Bytes crypto_sha256(TextOrBytes data)
{
    Bytes digest(std::string(32, '\0'));
    check_openssl(
        EVP_Digest(data.data(), data.size(), &digest[0], nullptr, EVP_sha256(), nullptr) == 1);
    return digest;
}

Bytes crypto_hmac_sha256(TextOrBytes key, TextOrBytes data)
{
    Bytes digest(std::string(32, '\0'));
    check_openssl(EVP_Q_mac(nullptr, "HMAC", nullptr, "SHA256", nullptr,
                            key.empty() ? "" : key.data(), key.size(),
                            reinterpret_cast<unsigned char const*>(data.data()), data.size(),
                            &digest[0], 32, nullptr) != nullptr);
    return digest;
}

bool crypto_equal(TextOrBytes one, TextOrBytes other)
{
    return one.size() == other.size() && CRYPTO_memcmp(one.data(), other.data(), one.size()) == 0;
}

Bytes crypto_random(Index count)
{
    Bytes made(List<std::uint8_t>::filled(0, count));
    detail::Cell const* const cell = detail::current().cell;
    if (cell != nullptr && cell->runtime->executor() != nullptr) { // in a simulation
        for (std::int64_t i = 0; i < made.len(); ++i) {
            made[i] = static_cast<std::uint8_t>(cell->runtime->random().next() >> 32);
        }
    } else if (!made.is_empty()) {
        check_openssl(RAND_bytes_ex(nullptr, &made[0], made.view().size(), 0) == 1);
    }
    return made;
}

} // namespace janus
