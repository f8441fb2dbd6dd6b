#include <janus/detail/codec/codec_format.hpp>

#include <algorithm>
#include <bit>

#include <boost/endian/conversion.hpp>

#include "values/assertion.hpp"

namespace janus::detail {

namespace {

// The keys of fields and the tags of cases are hashes, so most long varints have four or five
// bytes. Those are converted without a loop.
constexpr int short_varint_bytes = 5;
constexpr std::uint64_t continuation_bits = 0x80'80'80'80'80;

// Moves each group of seven bits into a byte of its own.
constexpr std::uint64_t spread_bits(std::uint64_t value)
{
    return (value & 0x7F) | (value << 1 & 0x7F00) | (value << 2 & 0x7F'0000) |
           (value << 3 & 0x7F00'0000) | (value << 4 & 0x7F'0000'0000);
}

// Reverses `spread_bits`, and drops the high bit of each byte.
constexpr std::uint64_t gather_bits(std::uint64_t bytes)
{
    return (bytes & 0x7F) | (bytes & 0x7F00) >> 1 | (bytes & 0x7F'0000) >> 2 |
           (bytes & 0x7F00'0000) >> 3 | (bytes & 0x7F'0000'0000) >> 4;
}

} // namespace

void append_long_varint(std::string& out, u128 value)
{
    for (; value >> 7 * short_varint_bytes != 0; value >>= 7 * short_varint_bytes) {
        std::uint64_t const low = spread_bits(static_cast<std::uint64_t>(value));
        append_fixed(out, low | continuation_bits, short_varint_bytes);
    }
    std::uint64_t const bytes = spread_bits(static_cast<std::uint64_t>(value));
    int const last = (63 - std::countl_zero(bytes | 1)) / 8;
    append_fixed(out, bytes | continuation_bits >> 8 * (short_varint_bytes - last), last + 1);
}

void append_counted(std::string& out, std::string_view bytes)
{
    append_varint(out, bytes.size());
    out += bytes;
}

void append_fixed(std::string& out, std::uint64_t value, int bytes)
{
    JANUS_DEBUG_ASSERT(bytes >= 1 && bytes <= 8);
    std::uint64_t const little = boost::endian::native_to_little(value);
    out.append(reinterpret_cast<char const*>(&little), static_cast<std::size_t>(bytes));
}

void ByteCursor::fail()
{
    failed_ = true;
    rest_ = {};
}

// Rejects more than 128 bits, and encodings that are longer than necessary, so that each value has
// exactly one encoding.
u128 ByteCursor::long_varint()
{
    if (rest_.size() >= short_varint_bytes) {
        auto const* const first = reinterpret_cast<unsigned char const*>(rest_.data());
        std::uint64_t const bytes = boost::endian::load_little_u32(first) | std::uint64_t{first[4]}
                                                                                << 32;
        if (std::uint64_t const ends = ~bytes & continuation_bits; ends != 0) {
            auto const last = static_cast<std::size_t>(std::countr_zero(ends)) / 8;
            if (first[last] != 0) {
                rest_.remove_prefix(last + 1);
                return gather_bits(bytes & (ends ^ (ends - 1)));
            }
        }
    }
    std::uint64_t low = 0; // the first nine bytes, which is enough for most values
    u128 high = 0;
    for (std::size_t i = 0; i < std::min<std::size_t>(rest_.size(), 19); ++i) {
        auto const byte = static_cast<unsigned char>(rest_[i]);
        std::uint64_t const bits = byte & 0x7F;
        if (i < 9) [[likely]] {
            low |= bits << (7 * i);
        } else if (i < 18 || bits <= 3) {
            high |= u128{bits} << (7 * i);
        } else {
            break;
        }
        if ((byte & 0x80) == 0) {
            if (i > 0 && byte == 0) {
                break;
            }
            rest_.remove_prefix(i + 1);
            return high | low;
        }
    }
    fail();
    return 0;
}

std::uint64_t ByteCursor::fixed(int bytes)
{
    if (rest_.size() < static_cast<std::size_t>(bytes)) {
        fail();
        return 0;
    }
    std::uint64_t value = 0;
    for (int i = 0; i < bytes; ++i) {
        auto const byte = static_cast<unsigned char>(rest_[static_cast<std::size_t>(i)]);
        value |= std::uint64_t{byte} << (8 * i);
    }
    rest_.remove_prefix(static_cast<std::size_t>(bytes));
    return value;
}

void ByteCursor::skip_other(WireKind kind)
{
    for (int depth = 0; kind == WireKind::some; ++depth) {
        u128 const inner = varint();
        if (inner > 7 || depth > max_nesting) {
            fail();
        }
        if (failed_) {
            return;
        }
        kind = static_cast<WireKind>(inner);
    }
    switch (kind) {
    case WireKind::unsigned_number:
    case WireKind::signed_number:
        (void)varint();
        return;
    case WireKind::float64:
        (void)fixed(8);
        return;
    case WireKind::float32:
        (void)fixed(4);
        return;
    case WireKind::bytes:
        (void)counted();
        return;
    case WireKind::null:
        return;
    case WireKind::some:
    case WireKind::mixed:
        break;
    }
    fail();
}

} // namespace janus::detail
