// Base64 and hexadecimal, and then digests, secure random bytes and UUIDs, which use those forms.

#include <boost/algorithm/hex.hpp>
#include <fmt/format.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/rand.h>

#include <janus/detail/scheduler/current.hpp>
#include <janus/encoding.hpp>
#include <janus/process.hpp>

#include "message/runtime.hpp"

namespace janus {

// -- Base64 and hexadecimal

namespace {

// Returns an error if the text has a character outside `alphabet`, or if `is_whole` is false.
Option<DecodeError> check_digits(std::string_view text, std::string_view alphabet, bool is_whole,
                                 String const& name)
{
    std::size_t const at = text.find_first_not_of(alphabet);
    if (at == text.npos && is_whole) {
        return none;
    }
    return DecodeError{
        DecodeError::Invalid{fmt::format("byte {}", std::min(at, text.size())),
                             at == text.npos ? name + " ends too early" : String("not ") + name}};
}

// Runs OpenSSL's base64 encoder or decoder in blocks, because its lengths have the type `int`.
std::string transcoded(int (*step)(unsigned char*, unsigned char const*, int),
                       std::string_view input)
{
    constexpr std::size_t block = 12 * 1'024; // a multiple of both group sizes, 3 and 4
    std::string output;
    for (std::size_t at = 0; at < input.size(); at += block) {
        std::array<unsigned char, 2 * block> piece;
        int const size = step(piece.data(), reinterpret_cast<unsigned char const*>(&input[at]),
                              static_cast<int>(std::min(block, input.size() - at)));
        output.append(piece.begin(), piece.begin() + size);
    }
    return output;
}

} // namespace

String base64_encode(TextOrBytes data, bool for_url)
{
    String const text = transcoded(&EVP_EncodeBlock, data);
    return for_url ? text.replace("+", "-").replace("/", "_").replace("=", "") : text;
}

Result<Bytes, DecodeError> base64_decode(String const& text)
{
    std::string digits =
        text.replace("-", "+").replace("_", "/").replace("\r", "").replace("\n", "").to_std();
    digits.resize(digits.size() - (digits.ends_with("==") ? 2 : digits.ends_with('=') ? 1 : 0));
    if (auto const error =
            check_digits(digits, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/",
                         digits.size() % 4 != 1, "base64")) {
        return *error;
    }
    std::size_t const size = digits.size() * 3 / 4;
    return Bytes(
        transcoded(&EVP_DecodeBlock, digits.append(-digits.size() % 4, 'A')).substr(0, size));
}

String hex_encode(TextOrBytes data)
{
    return boost::algorithm::hex_lower(std::string(data));
}

Result<Bytes, DecodeError> hex_decode(String const& text)
{
    if (auto const error =
            check_digits(text, "0123456789abcdefABCDEF", text.len() % 2 == 0, "hex")) {
        return *error;
    }
    return Bytes(boost::algorithm::unhex(text.to_std()));
}

// -- digests, random bytes and UUIDs

namespace {

// Sets the version and the variant in 16 bytes, and writes them as a UUID (RFC 9562, section 4).
String uuid_of(Bytes bytes, unsigned version)
{
    bytes[6] = static_cast<std::uint8_t>(version << 4 | (bytes[6] & 0x0FU));
    bytes[8] = static_cast<std::uint8_t>(0x80 | (bytes[8] & 0x3F));
    return hex_encode(bytes)
        .to_std()
        .insert(20, 1, '-')
        .insert(16, 1, '-')
        .insert(12, 1, '-')
        .insert(8, 1, '-');
}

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

String crypto_token(Index bytes)
{
    if (bytes.value < 16) {
        panic("", "a token needs at least 16 random bytes, so that it cannot be guessed",
              bytes.where);
    }
    return base64_encode(crypto_random(bytes), /*for_url=*/true);
}

String uuid_v4()
{
    return uuid_of(crypto_random(16), 4);
}

String uuid_v7()
{
    Bytes bytes = crypto_random(16);
    // The first six bytes hold the milliseconds since 1970, in big-endian order.
    for (std::int64_t time = now().millis(), i = 5; i >= 0; --i, time >>= 8) {
        bytes[i] = static_cast<std::uint8_t>(time);
    }
    return uuid_of(bytes, 7);
}

} // namespace janus
