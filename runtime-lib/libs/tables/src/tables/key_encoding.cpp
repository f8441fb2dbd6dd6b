// A part is a byte for its kind, and then:
//
//     text      its bytes, with 255 after each 0, and a final 0
//     float     eight bytes, big-endian, with the sign flipped, and all bits if it is negative
//     integer   its significant bytes, big-endian, and flipped if it is negative
//
// The kind of an integer also holds its sign and length, so that small numbers take few bytes.

#include "tables/key_encoding.hpp"

#include <bit>
#include <cmath>
#include <limits>

#include <janus/detail/tables/untyped_table.hpp>

#include "wire/wire_values.hpp"

namespace janus::detail {

namespace {

constexpr int text_kind = 1;
constexpr int float_kind = 2;
constexpr int zero_kind = 32; // plus or minus the length of another integer
constexpr int max_integer_bytes = 16;
constexpr char escape = '\xFF'; // is greater than each kind, so that a longer text sorts later
constexpr std::uint64_t sign_bit = std::uint64_t{1} << 63;

void append_big_endian(std::string& key, u128 bits, int length)
{
    while (length-- > 0) {
        key += static_cast<char>(bits >> (8 * length));
    }
}

std::optional<u128> take_big_endian(std::string_view& key, std::size_t length)
{
    if (key.size() < length) {
        return std::nullopt;
    }
    u128 bits = 0;
    for (char const byte : key.substr(0, length)) {
        bits = bits << 8 | static_cast<unsigned char>(byte);
    }
    key.remove_prefix(length);
    return bits;
}

std::optional<KeyPart> take_text(std::string_view& key)
{
    std::string text;
    for (std::size_t zero = 0; (zero = key.find('\0')) != std::string_view::npos;) {
        text += key.substr(0, zero);
        key.remove_prefix(zero + 1);
        if (!key.starts_with(escape)) {
            return text;
        }
        text += '\0';
        key.remove_prefix(1);
    }
    return std::nullopt;
}

// A `Duration` and a `Timestamp` consist of one signed number.
bool is_signed_key(WireType const& type)
{
    return type.kind == WireKind::signed_number;
}

// Calls `visit(value, type)` for each part of a key.
template <class Visit> void visit_key_parts(void* value, WireType const& type, Visit const& visit)
{
    if (type.form == WireForm::record) {
        visit_fields(value, type,
                     [&](WireField const& part) { visit_key_parts(part.value, part.type, visit); });
    } else if (type.form == WireForm::wrapper) {
        visit_key_parts(const_cast<void*>(first_part(value, type)), *type.element, visit);
    } else {
        visit(value, type);
    }
}

bool try_assign(KeyPart const& part, void* value, WireType const& type)
{
    auto const* const text = std::get_if<std::string>(&part);
    auto const* const real = std::get_if<double>(&part);
    auto const* const integer = std::get_if<KeyInteger>(&part);
    if (type.form == WireForm::string && text != nullptr) {
        *static_cast<String*>(value) = String(*text);
    } else if (type.form == WireForm::bytes && text != nullptr) {
        *static_cast<Bytes*>(value) = Bytes(std::string_view(*text));
    } else if (type.kind == WireKind::float64 && real != nullptr) {
        *static_cast<double*>(value) = *real;
    } else if (type.kind == WireKind::float32 && real != nullptr) {
        *static_cast<float*>(value) = static_cast<float>(*real);
    } else if (integer != nullptr &&
               (is_signed_key(type) ||
                (type.kind == WireKind::unsigned_number && !integer->is_negative))) {
        u128 const bits = integer->is_negative ? -integer->magnitude : integer->magnitude;
        store_bits(value, type.size, bits);
        return load_bits(value, type.size, is_signed_key(type)) == bits;
    } else {
        return false;
    }
    return true;
}

} // namespace

void append_key_part(std::string& key, KeyInteger number)
{
    int length = 0;
    for (u128 rest = number.magnitude; rest != 0; rest >>= 8) {
        ++length;
    }
    key += static_cast<char>(zero_kind + (number.is_negative ? -length : length));
    append_big_endian(key, number.is_negative ? ~number.magnitude : number.magnitude, length);
}

void append_key_part(std::string& key, double number)
{
    auto const bits = std::bit_cast<std::uint64_t>(
        std::isnan(number) ? std::numeric_limits<double>::quiet_NaN() : number + 0.0);
    key += static_cast<char>(float_kind);
    append_big_endian(key, (bits & sign_bit) != 0 ? ~bits : bits | sign_bit, sizeof bits);
}

void append_key_part(std::string& key, std::string_view text)
{
    key += static_cast<char>(text_kind);
    for (std::size_t zero = 0; (zero = text.find('\0')) != std::string_view::npos;) {
        key.append(text.substr(0, zero + 1)) += escape;
        text.remove_prefix(zero + 1);
    }
    key.append(text) += '\0';
}

std::optional<KeyPart> take_key_part(std::string_view& key)
{
    if (key.empty()) {
        return std::nullopt;
    }
    int const kind = static_cast<unsigned char>(key.front());
    key.remove_prefix(1);
    if (kind == text_kind) {
        return take_text(key);
    }
    if (kind == float_kind) {
        return take_big_endian(key, sizeof(double)).transform([](u128 stored) -> KeyPart {
            auto const bits = static_cast<std::uint64_t>(stored);
            return std::bit_cast<double>((bits & sign_bit) != 0 ? bits ^ sign_bit : ~bits);
        });
    }
    int const length = std::abs(kind - zero_kind);
    if (length > max_integer_bytes) {
        return std::nullopt;
    }
    return take_big_endian(key, static_cast<std::size_t>(length)).transform([&](u128 bits) {
        bool const is_negative = kind < zero_kind;
        u128 const flipped = is_negative ? ~u128{} >> (8 * (max_integer_bytes - length)) : 0;
        return KeyPart(KeyInteger{bits ^ flipped, is_negative});
    });
}

std::string encode_table_key(void const* key, WireType const& type)
{
    std::string encoded;
    visit_key_parts(const_cast<void*>(key), type, [&](void const* part, WireType const& its_type) {
        if (its_type.form == WireForm::string) {
            append_key_part(encoded, static_cast<String const*>(part)->view());
        } else if (its_type.form == WireForm::bytes) {
            append_key_part(encoded, static_cast<Bytes const*>(part)->view());
        } else if (its_type.kind == WireKind::float64) {
            append_key_part(encoded, *static_cast<double const*>(part));
        } else if (its_type.kind == WireKind::float32) {
            append_key_part(encoded, double{*static_cast<float const*>(part)});
        } else {
            u128 const bits = load_bits(part, its_type.size, is_signed_key(its_type));
            bool const is_negative = is_signed_key(its_type) && static_cast<i128>(bits) < 0;
            append_key_part(encoded, KeyInteger{is_negative ? -bits : bits, is_negative});
        }
    });
    return encoded;
}

bool decode_table_key(std::string_view key, void* value, WireType const& type)
{
    bool fits = true;
    visit_key_parts(value, type, [&](void* part, WireType const& its_type) {
        std::optional<KeyPart> const stored = take_key_part(key);
        fits = fits && stored && try_assign(*stored, part, its_type);
    });
    return fits && key.empty();
}

std::size_t size_of_key(std::string_view key)
{
    std::size_t size = 0;
    for (std::size_t before = key.size(); auto const part = take_key_part(key);
         before = key.size()) {
        auto const* const text = std::get_if<std::string>(&*part);
        size += text != nullptr ? text->size() + 1 : before - key.size();
    }
    return size - 1;
}

} // namespace janus::detail
