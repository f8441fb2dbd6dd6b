#pragma once
// Reaches the parts of a value through its WireType. Any thread may use these functions.

#include <cstddef>
#include <cstring>
#include <string_view>

#include <janus/detail/wire/wire_type.hpp>

namespace janus::detail {

/// A field of a record, a case or a tuple. It may be a temporary, which ends with the visit.
struct WireField {
    std::string_view name;
    void* value;
    WireType const& type;
    bool is_secret;
    FieldDefault computed_default = nullptr; ///< Null unless the field has such a default.
};

/// Calls `visit(field)` for the fields that a program can see, in their order. A caller that
/// recurses must check the stack itself.
template <class Visit> void visit_fields(void const* value, WireType const& owner, Visit visit)
{
    struct Walk final : PartVisitor {
        Walk(Visit& its_visit, bool is_error) : visit(its_visit), is_ask_error(is_error) {}

        void field(std::string_view name, void* part, WireType const& type) override
        {
            if (!is_ask_error || name != "maybe_executed") { // see MaybeExecuted
                visit(WireField{name, part, type, false, std::exchange(next_default, nullptr)});
            }
        }
        void secret_field(std::string_view name, std::string_view, void* part,
                          WireType const& type) override
        {
            visit(WireField{name, part, type, true, std::exchange(next_default, nullptr)});
        }
        void unencoded_field(void*, WireType const&) override {}
        bool element(void*, WireType const&) override { return true; }

        Visit& visit;
        bool const is_ask_error;
    } walk(visit, owner.variety == WireVariety::ask_error);
    if (owner.show != nullptr) {
        owner.show(value, walk);
    }
}

/// A visitor that calls `visit(element)`, and leaves the collection if that returns false.
template <class Visit> struct ElementWalk final : PartVisitor {
    explicit ElementWalk(Visit its_visit) : visit(std::move(its_visit)) {}

    void field(std::string_view, void*, WireType const&) override {}
    bool element(void* part, WireType const&) override
    {
        if constexpr (std::is_void_v<decltype(visit(part))>) {
            visit(part);
        } else {
            skips_other_elements = !visit(part);
        }
        return true;
    }

    Visit visit;
};

/// Calls `visit(element)` for the elements of a collection, until `visit` returns false.
template <class Visit> void visit_elements(void const* value, WireType const& type, Visit visit)
{
    ElementWalk<Visit> walk(std::move(visit));
    type.show(value, walk);
}

/// Calls `WireType::make`, and `fill(part)` for an element or a content that it makes.
template <class Fill>
void make_and_fill(void* value, WireType const& type, std::size_t index, Fill fill)
{
    ElementWalk<Fill> walk(std::move(fill));
    type.make(value, index, walk);
}

/// Works like `make_and_fill`, but the part is a `placeholder_to_decode`.
template <class Fill>
void make_to_decode(void* value, WireType const& type, std::size_t index, Fill fill)
{
    ElementWalk<Fill> walk(std::move(fill));
    walk.skipped = SkippedDefaults::encoded;
    type.make(value, index, walk);
}

/// Calls `WireType::make` with `no_part`, or with the position of a case.
void make_default(void* value, WireType const& type, std::size_t index);

/// Returns the content of an option or a wrapper, or the first element of a collection, or null.
void const* first_part(void const* value, WireType const& type);
/// Returns the number of fields that `visit_fields` visits.
std::size_t count_fields(void const* value, WireType const& type);

/// Returns whether the type is a `unique` type, whose content is its `element`.
inline bool is_unique_type(WireType const& type)
{
    return type.form == WireForm::wrapper && type.variety != WireVariety::box;
}
/// Returns whether the type is an integer other than a character.
inline bool is_integer_number(WireType const& type)
{
    return type.form == WireForm::integer && type.variety != WireVariety::character;
}

/// The key and the value in an element of a map.
struct EntryParts {
    void* key;
    WireType const* key_type;
    void* value;
    WireType const* value_type;
};
/// Splits an element of a map. `type` is the type of the element.
EntryParts parts_of_entry(void const* entry, WireType const& type);

/// Does the same as `load_bits` for the size of `Unsigned`.
template <class Unsigned> u128 load_bits_as(void const* value, bool is_signed)
{
    Unsigned bits;
    std::memcpy(&bits, value, sizeof bits);
    u128 const sign = is_signed ? u128{1} << (8 * sizeof bits - 1) : 0;
    return (u128{bits} ^ sign) - sign;
}

/// Returns the bits of an integer or an enum of `size` bytes. A signed number keeps its sign.
/// It is inline because it runs for each integer of a remote message.
inline u128 load_bits(void const* value, std::size_t size, bool is_signed = false)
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

/// Reverses `load_bits`.
void store_bits(void* value, std::size_t size, u128 bits);

/// Returns what `janus::footprint` returns for the value.
std::size_t footprint_of(void const* value, WireType const& type);

/// Returns whether the declaration of a record, or of one case of a sum, gives the field a default.
bool declares_default(FieldDefaults const& defaults, std::size_t case_index, std::string_view name);

/// Returns whether the value contains a box without content, which a program cannot use.
bool has_empty_box(void* value, WireType const& type);

} // namespace janus::detail
