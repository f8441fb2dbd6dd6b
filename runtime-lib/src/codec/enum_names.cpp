#include <janus/detail/codec/enum_names.hpp>

#include <algorithm>
#include <bit>

namespace janus::detail {

namespace {

constexpr std::uint32_t unnamed_tag = 0;

// Only single bits are written by name. A case that combines several bits could otherwise make a
// value unreadable for a version that knows all the bits, but not the combination.
void append_flags(std::string& out, EnumNames const& names, std::uint64_t bits)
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
}

bool read_unnamed_flags(ByteCursor& from, EnumNames const& names, std::uint64_t& bits)
{
    std::uint64_t declared = 0;
    for (EnumNames::Case const& flag : names.cases) {
        declared |= flag.bits;
    }
    u128 const unnamed = from.varint();
    bits |= static_cast<std::uint64_t>(unnamed);
    return !from.failed() && (unnamed & ~u128{declared}) == 0;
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

void EnumNames::append(std::string& out, std::uint64_t bits) const
{
    std::string body;
    if (is_flags) {
        append_flags(body, *this, bits);
    } else {
        std::uint32_t const tag = tag_of(bits);
        append_varint(body, tag);
        if (tag == unnamed_tag) {
            append_varint(body, bits);
        }
    }
    append_counted(out, body);
}

bool EnumNames::read(ByteCursor& from, std::uint64_t& bits) const
{
    bits = 0;
    while (!is_flags || !from.at_end()) {
        u128 const tag = from.varint();
        if (is_flags && tag == unnamed_tag) {
            return read_unnamed_flags(from, *this, bits) && from.at_end();
        }
        auto const found = std::ranges::find(cases, tag, &Case::tag);
        if (found == cases.end()) {
            return false;
        }
        bits |= found->bits;
        if (!is_flags) {
            break;
        }
    }
    return true;
}

} // namespace janus::detail
