// Walks values through their WireTypes: it finds their parts, estimates their memory, and decides
// which fields may be missing.
#include "wire/wire_values.hpp"

#include <algorithm>

#include <janus/values/memory/footprint.hpp>

namespace janus::detail {

namespace {

template <class Unsigned> void store_bits_as(void* value, u128 bits)
{
    auto const narrow = static_cast<Unsigned>(bits);
    std::memcpy(value, &narrow, sizeof narrow);
}

// `budget` counts the boxes and collections that may still be opened, as in `FootprintWalk`.
std::size_t footprint_within(void const* value, WireType const& type, std::size_t& budget);

std::size_t footprint_of_sequence(void const* value, WireType const& type, std::size_t& budget)
{
    constexpr std::size_t sample = 32; // as in `FootprintWalk`
    WireType const& element = *type.element;
    std::size_t const length = type.count(value);
    std::size_t seen = 0;
    std::size_t beyond = 0;
    if (!element.is_trivial && budget > 0) {
        --budget;
        visit_elements(value, type, [&](void const* part) {
            beyond += footprint_within(part, element, budget);
            return ++seen < sample;
        });
    }
    return length * element.size + (length > sample ? beyond / sample * length : beyond);
}

std::size_t footprint_within(void const* value, WireType const& type, std::size_t& budget)
{
    bool const is_box = type.variety == WireVariety::box;
    if (type.is_trivial || is_stack_low() || (is_box && budget == 0)) {
        return 0;
    }
    std::size_t bytes = 0;
    switch (type.form) {
    case WireForm::string:
        return footprint(*static_cast<String const*>(value));
    case WireForm::bytes:
        return footprint(*static_cast<Bytes const*>(value));
    case WireForm::sequence:
        return footprint_of_sequence(value, type, budget);
    case WireForm::array:
    case WireForm::option:
    case WireForm::wrapper:
        visit_elements(value, type, [&](void const* part) {
            if (is_box) {
                --budget;
                bytes += type.element->size;
            }
            bytes += footprint_within(part, *type.element, budget);
        });
        return bytes;
    default:
        visit_fields(value, type, [&](WireField const& part) {
            bytes += footprint_within(part.value, part.type, budget);
        });
        return bytes;
    }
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
        // The entry has two fields, so the second visit moves the first field to the key.
        parts = {parts.value, parts.value_type, part.value, &part.type};
    });
    return parts;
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
    std::size_t budget = footprint_budget;
    return footprint_within(value, type, budget);
}

// -- missing fields

bool declares_default(FieldDefaults const& defaults, std::size_t case_index, std::string_view name)
{
    std::string_view const owner = defaults.cases.empty() ? "" : defaults.cases[case_index];
    return std::ranges::any_of(defaults.fields, [&](std::string_view entry) {
        if (owner.empty()) {
            return entry == name;
        }
        return entry.size() == owner.size() + 1 + name.size() && entry.starts_with(owner) &&
               entry[owner.size()] == '.' && entry.ends_with(name);
    });
}

bool has_empty_box(void* value, WireType const& type)
{
    if (type.form == WireForm::wrapper) {
        return type.count(value) == 0;
    }
    struct Search final : PartVisitor {
        void field(std::string_view, void* part, WireType const& its_type) override
        {
            found = found || has_empty_box(part, its_type);
        }
        bool element(void*, WireType const&) override { return true; }

        bool found = false;
    } search;
    if (type.form == WireForm::record || type.form == WireForm::sum) {
        type.show(value, search);
    }
    return search.found;
}

} // namespace janus::detail
