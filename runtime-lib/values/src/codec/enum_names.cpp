#include <janus/detail/codec/enum_names.hpp>

#include <algorithm>
#include <bit>

namespace janus::detail {

namespace {

constexpr std::uint32_t unnamed_tag = 0;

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
    std::size_t const size = out.size() - start - 1;
    if (size < 0x80) {
        out[start] = static_cast<char>(size);
    } else {
        std::string length;
        append_varint(length, size);
        out.replace(start, 1, length);
    }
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

} // namespace janus::detail
