// The binary format below the level of types. It implements the numbers of codec_format.hpp, the
// names of enum_names.hpp, and the fields and elements of encoded_fields.hpp.

#include "codec/encoded_fields.hpp"

#include <algorithm>
#include <bit>

#include <boost/endian/conversion.hpp>

#include <janus/detail/codec/enum_names.hpp>

#include "values/assertion.hpp"

namespace janus::detail {

// -- numbers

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
    // 128 bits take 19 bytes, of which the last may use only two bits.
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

// -- the names of enums

namespace {

constexpr std::uint32_t unnamed_tag = 0;

// Returns whether every one of the bits belongs to some case.
bool are_declared(EnumNames const& names, u128 bits)
{
    for (EnumNames::Case const& flag : names.cases) {
        bits &= ~u128{flag.bits};
    }
    return bits == 0;
}

// Only single bits are written by name. A case that combines several bits could otherwise make a
// value unreadable for a version that knows all the bits, but not the combination.
bool append_flags(std::string& out, EnumNames const& names, std::uint64_t bits)
{
    for (EnumNames::Case const& flag : names.cases) {
        if (std::has_single_bit(flag.bits) && (bits & flag.bits) != 0) {
            append_varint(out, flag.tag);
            bits &= ~flag.bits;
        }
    }
    if (bits != 0) {
        append_varint(out, unnamed_tag);
        append_varint(out, bits);
    }
    return bits == 0 || are_declared(names, bits);
}

bool read_unnamed_flags(ByteCursor& from, EnumNames const& names, std::uint64_t& bits)
{
    u128 const unnamed = from.varint();
    bits |= static_cast<std::uint64_t>(unnamed);
    return !from.failed() && are_declared(names, unnamed);
}

} // namespace

std::uint32_t EnumNames::tag_of(std::uint64_t bits) const
{
    // Most enums are numbered from 0 without gaps.
    if (bits < cases.size() && cases[bits].bits == bits) {
        return cases[bits].tag;
    }
    auto const found = std::ranges::find(cases, bits, &Case::bits);
    return found != cases.end() ? found->tag : unnamed_tag;
}

bool EnumNames::append(std::string& out, std::uint64_t bits) const
{
    std::size_t const start = out.size();
    out += '\0';
    bool is_known = false;
    if (is_flags) {
        is_known = append_flags(out, *this, bits);
    } else {
        std::uint32_t const tag = tag_of(bits);
        append_varint(out, tag);
        is_known = tag != unnamed_tag;
    }
    fill_in_length(out, start);
    return is_known;
}

bool EnumNames::read(ByteCursor& from, std::uint64_t& bits) const
{
    bits = 0;
    while (!is_flags || !from.at_end()) {
        u128 const tag = from.varint();
        if (is_flags && tag == unnamed_tag) {
            return read_unnamed_flags(from, *this, bits) && from.at_end();
        }
        auto const found = std::ranges::find(cases, static_cast<std::uint32_t>(tag), &Case::tag);
        if (found == cases.end() || found->tag != tag) {
            return false;
        }
        bits |= found->bits;
        if (!is_flags) {
            break;
        }
    }
    return true;
}

// -- fields and elements

namespace {

// Reads the part that begins at `start`. `from` has already passed its key or its kind.
EncodedPart read_encoded_part(std::string_view start, ByteCursor& from, WireKind kind)
{
    while (kind == WireKind::some) {
        u128 const inner = from.varint();
        kind = inner > 7 ? WireKind::mixed : static_cast<WireKind>(inner); // `skip` refuses `mixed`
    }
    EncodedPart part;
    part.head = start.substr(0, start.size() - from.rest().size());
    if (kind == WireKind::bytes) {
        part.content = from.counted();
    } else {
        from.skip(kind);
    }
    part.bytes = start.substr(0, start.size() - from.rest().size());
    return part;
}

} // namespace

std::optional<EncodedPart> FieldCursor::next()
{
    if (rest_.empty()) {
        return std::nullopt;
    }
    ByteCursor from(rest_);
    u128 const key = from.varint();
    EncodedPart field = read_encoded_part(rest_, from, static_cast<WireKind>(key & 7));
    if (from.failed() || key >> 32 != 0) {
        return std::nullopt;
    }
    field.tag = static_cast<std::uint32_t>(key >> 3);
    rest_ = from.rest();
    return field;
}

EncodedPart find_encoded_field(std::string_view record, std::uint32_t tag)
{
    for (FieldCursor fields(record); auto const field = fields.next();) {
        if (field->tag == tag) {
            return *field;
        }
    }
    return {};
}

EncodedPart field_at_path(std::string_view record, std::span<std::uint32_t const> path)
{
    EncodedPart const field = find_encoded_field(record, path.front());
    return path.size() == 1 ? field : field_at_path(field.content.value_or(""), path.subspan(1));
}

bool may_hold_counted_field(std::string_view bytes, std::string_view name)
{
    std::string key;
    append_varint(key, counted_field_key(field_tag(name)));
    return bytes.find(key) != std::string_view::npos;
}

bool may_hold_archive(std::string_view field)
{
    return may_hold_counted_field(field, "archive");
}

std::vector<EncodedPart> encoded_elements(std::string_view collection)
{
    ByteCursor from(collection);
    auto const kind = static_cast<WireKind>(from.varint() & 7);
    std::vector<EncodedPart> elements;
    while (!from.at_end()) {
        // An element of a mixed collection begins with its kind, as a nested option does.
        EncodedPart const element =
            read_encoded_part(from.rest(), from, kind == WireKind::mixed ? WireKind::some : kind);
        if (from.failed() || element.bytes.empty()) {
            break;
        }
        elements.push_back(element);
    }
    return elements;
}

} // namespace janus::detail
