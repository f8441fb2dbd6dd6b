// Base64 and hexadecimal encoding.

#include <boost/algorithm/hex.hpp>
#include <openssl/evp.h>

#include <fmt/format.h>

#include <janus/encoding.hpp>

namespace janus {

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

} // namespace janus
