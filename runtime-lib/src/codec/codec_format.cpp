#include <janus/detail/codec/codec_format.hpp>

#include <algorithm>

#include <boost/endian/conversion.hpp>

namespace janus::detail {

void append_long_varint(std::string& out, u128 value)
{
    for (; value >> 56 != 0; value >>= 7) {
        out += static_cast<char>(value | 0x80);
    }
    std::uint64_t bytes = 0;
    int count = 0;
    auto rest = static_cast<std::uint64_t>(value);
    for (; rest >= 0x80; rest >>= 7) {
        bytes |= ((rest & 0x7F) | 0x80) << 8 * count++;
    }
    append_fixed(out, bytes | rest << 8 * count, count + 1);
}

void append_counted(std::string& out, std::string_view bytes)
{
    append_varint(out, bytes.size());
    out += bytes;
}

void append_fixed(std::string& out, std::uint64_t value, int bytes)
{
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
