#include "wire/wire_values.hpp"

#include <cstring>

namespace janus::detail {

namespace {

template <class Unsigned> u128 load_bits_as(void const* value, bool is_signed)
{
    Unsigned bits;
    std::memcpy(&bits, value, sizeof bits);
    u128 const sign = is_signed ? u128{1} << (8 * sizeof bits - 1) : 0;
    return (u128{bits} ^ sign) - sign;
}

template <class Unsigned> void store_bits_as(void* value, u128 bits)
{
    auto const narrow = static_cast<Unsigned>(bits);
    std::memcpy(value, &narrow, sizeof narrow);
}

std::size_t footprint_of_sequence(void const* value, WireType const& type)
{
    constexpr std::size_t sample = 32;
    WireType const& element = *type.element;
    std::size_t const length = type.count(value);
    std::size_t seen = 0;
    std::size_t beyond = 0;
    if (!element.is_trivial) {
        visit_elements(value, type, [&](void const* part) {
            beyond += footprint_of(part, element);
            return ++seen < sample;
        });
    }
    return length * element.size + (length > sample ? beyond / sample * length : beyond);
}

} // namespace

void make_default(void* value, WireType const& type, std::size_t index)
{
    make_and_fill(value, type, index, [](void*) {});
}

void const* first_part(void const* value, WireType const& type)
{
    void const* first = nullptr;
    visit_elements(value, type, [&](void const* part) {
        first = part;
        return false;
    });
    return first;
}

std::size_t count_fields(void const* value, WireType const& type)
{
    std::size_t count = 0;
    visit_fields(value, type, [&](WireField const&) { ++count; });
    return count;
}

EntryParts parts_of_entry(void const* entry, WireType const& type)
{
    EntryParts parts{};
    visit_fields(entry, type, [&](WireField const& part) {
        parts = {parts.value, parts.value_type, part.value, &part.type};
    });
    return parts;
}

u128 load_bits(void const* value, std::size_t size, bool is_signed)
{
    switch (size) {
    case 1:
        return load_bits_as<std::uint8_t>(value, is_signed);
    case 2:
        return load_bits_as<std::uint16_t>(value, is_signed);
    case 4:
        return load_bits_as<std::uint32_t>(value, is_signed);
    case 8:
        return load_bits_as<std::uint64_t>(value, is_signed);
    default:
        return load_bits_as<u128>(value, is_signed);
    }
}

void store_bits(void* value, std::size_t size, u128 bits)
{
    switch (size) {
    case 1:
        return store_bits_as<std::uint8_t>(value, bits);
    case 2:
        return store_bits_as<std::uint16_t>(value, bits);
    case 4:
        return store_bits_as<std::uint32_t>(value, bits);
    case 8:
        return store_bits_as<std::uint64_t>(value, bits);
    default:
        return store_bits_as<u128>(value, bits);
    }
}

std::size_t footprint_of(void const* value, WireType const& type)
{
    if (type.is_trivial || is_stack_low()) {
        return 0;
    }
    std::size_t bytes = 0;
    switch (type.form) {
    case WireForm::string:
        return footprint(*static_cast<String const*>(value));
    case WireForm::bytes:
        return footprint(*static_cast<Bytes const*>(value));
    case WireForm::sequence:
        return footprint_of_sequence(value, type);
    case WireForm::array:
    case WireForm::option:
    case WireForm::wrapper:
        visit_elements(value, type, [&](void const* part) {
            bytes += type.variety == WireVariety::box ? type.element->size : 0;
            bytes += footprint_of(part, *type.element);
        });
        return bytes;
    default:
        visit_fields(value, type,
                     [&](WireField const& part) { bytes += footprint_of(part.value, part.type); });
        return bytes;
    }
}

} // namespace janus::detail
