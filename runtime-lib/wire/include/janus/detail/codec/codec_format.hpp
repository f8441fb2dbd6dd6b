#pragma once
// The constants and primitives of the binary format for state and messages, which resembles
// Protocol Buffers. A record is a sequence of fields. A field is a key, `varint(tag << 3 | kind)`,
// followed by a value. The tag is a hash of the field's name. Integers are varints, and strings and
// records have a length prefix. Equal values have equal bytes. Decoding never reads outside its
// input. Any thread may use these functions.

#include <cstdint>
#include <string>
#include <string_view>

#include <janus/values/arithmetic/integer_types.hpp>

namespace janus::detail {

/// How a value is encoded, which is enough to skip it. The numbers are stored and must not change.
enum class WireKind : std::uint8_t {
    unsigned_number = 0, // varint
    float64 = 1,         // 8 bytes, little endian
    bytes = 2,           // varint length, then the bytes of a string, record, list or sum
    float32 = 3,         // 4 bytes, little endian
    null = 4,            // an empty option; no bytes follow
    some = 5,            // an option inside an option; a kind and a value follow
    signed_number = 6,   // varint of the zigzag form
    mixed = 7            // only in the header of a list: each element carries its kind
};

/// Limits how deeply records and collections may nest, so that decoding cannot exhaust the stack.
inline constexpr int max_nesting = 64;

/// Returns the tag of a field, which is the FNV-1a hash of its name folded to 29 bits, and never 0.
/// A name such as "#7" yields the tag 7.
constexpr std::uint32_t field_tag(std::string_view name)
{
    if (name.starts_with('#')) {
        std::uint32_t written = 0;
        for (char const digit : name.substr(1)) {
            written = written * 10 + static_cast<std::uint32_t>(digit - '0');
        }
        return written;
    }
    std::uint32_t hash = 2166136261u;
    for (char const byte : name) {
        hash = (hash ^ static_cast<unsigned char>(byte)) * 16777619u;
    }
    std::uint32_t const tag = (hash ^ (hash >> 29)) & 0x1FFFFFFFu;
    return tag == 0 ? 1 : tag;
}

/// The slow path of `append_varint`.
void append_long_varint(std::string& out, u128 value);
/// Appends a number in groups of seven bits, lowest first (unsigned LEB128).
inline void append_varint(std::string& out, u128 value)
{
    value < 0x80 ? out.push_back(static_cast<char>(value)) : append_long_varint(out, value);
}
/// Appends the length as a varint, and then the bytes.
void append_counted(std::string& out, std::string_view bytes);
/// Appends the low `bytes` bytes (1 to 8) of `value` in little-endian order.
void append_fixed(std::string& out, std::uint64_t value, int bytes);

/// Maps 0, -1, 1, -2, … to 0, 1, 2, 3, …, so that a small negative number has a short varint.
constexpr u128 zigzag(i128 value)
{
    return (static_cast<u128>(value) << 1) ^ (value < 0 ? ~u128{} : u128{});
}
constexpr i128 unzigzag(u128 value)
{
    return static_cast<i128>(value >> 1) ^ -static_cast<i128>(value & 1);
}

/// Reads primitives from the front of a byte string. After the first malformed or truncated read,
/// `failed` stays true and every read returns zero or an empty view.
class ByteCursor {
public:
    ByteCursor() = default;
    explicit ByteCursor(std::string_view bytes) : rest_(bytes) {}

    /// Reads a varint. One with more than 128 bits, or with needless bytes, is malformed.
    u128 varint()
    {
        if (rest_.empty() || (rest_[0] & 0x80) != 0) {
            return long_varint();
        }
        auto const value = static_cast<unsigned char>(rest_[0]);
        rest_.remove_prefix(1);
        return value;
    }
    /// Reads a little-endian number of 1 to 8 bytes.
    std::uint64_t fixed(int bytes);
    /// Reads a varint length, and returns that many bytes.
    std::string_view counted()
    {
        u128 const size = varint();
        if (size > rest_.size()) {
            fail();
            return {};
        }
        std::string_view const taken(rest_.data(), static_cast<std::size_t>(size));
        rest_.remove_prefix(taken.size());
        return taken;
    }
    /// Skips a value without validating what is nested in it.
    void skip(WireKind kind) { kind == WireKind::bytes ? void(counted()) : skip_other(kind); }

    bool at_end() const { return rest_.empty(); }
    bool failed() const { return failed_; }
    std::string_view rest() const { return rest_; }
    /// Marks the input as malformed, and drops the rest of it.
    void fail();

private:
    u128 long_varint();
    void skip_other(WireKind kind);

    std::string_view rest_;
    bool failed_ = false;
};

} // namespace janus::detail
