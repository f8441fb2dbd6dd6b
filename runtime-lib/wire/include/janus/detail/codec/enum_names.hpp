#pragma once
// Encodes the values of enums and flags by name, so that adding, removing or reordering cases does
// not change what a value means to another version of the program. Any thread may use this header.
//
// An enum is encoded like a case of a sum that has no fields: as the tag of the case's name. Flags
// are encoded as the tags of the bits that are set. The tag 0 is followed by a number, and stands
// for bits that have no name of their own.

#include <array>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <span>
#include <string>
#include <type_traits>

#include <janus/detail/codec/codec_format.hpp>
#include <janus/values/language/flags.hpp>
#include <janus/values/light_utilities.hpp>
#include <janus/values/reflection/type_info.hpp>

namespace janus::detail {

/// An enum without `type_info` has no names, and is encoded as an integer.
template <class T>
concept NamedEnum = std::is_enum_v<T> && HasTypeInfo<T>;

/// Returns the name under which a case of a sum or an enum is encoded.
template <class T> constexpr std::string_view case_key(std::size_t index)
{
    if constexpr (requires { type_info<T>::stored_cases; }) {
        return type_info<T>::stored_cases[index];
    } else if constexpr (std::is_enum_v<T>) {
        return type_info<T>::cases[index].name;
    } else {
        return type_info<T>::cases[index];
    }
}

/// Returns the bit pattern of an enum's value, without extending its sign.
template <class E> constexpr std::uint64_t enum_bits(E value)
{
    return static_cast<std::uint64_t>(value) & (~std::uint64_t{} >> (64 - 8 * sizeof(E)));
}

/// The cases of one enum or flags type, with the encoding of its values.
struct EnumNames {
    struct Case {
        std::uint64_t bits;
        std::uint32_t tag;
        std::string_view name = {};
        std::string_view key = {}; // see `case_key`
    };
    std::span<Case const> cases;
    bool is_flags;
    bool is_signed = false; // the underlying type is signed

    /// Returns the tag of an enum's value, or 0 if the value has no name.
    std::uint32_t tag_of(std::uint64_t bits) const;
    /// Appends the encoding of a value, including its length prefix. Returns false if the value is
    /// not made of these cases, which only foreign code can cause. `read` would refuse it.
    bool append(std::string& out, std::uint64_t bits) const;
    /// Reads a value from the bytes after the length prefix, and returns false if it is not made of
    /// these cases. Whatever follows an enum's tag stays in `from`; another version of the program
    /// may have given the case fields.
    bool read(ByteCursor& from, std::uint64_t& bits) const;
};

template <class E>
inline constexpr auto enum_cases = [] {
    std::array<EnumNames::Case, std::size(type_info<E>::cases)> cases{};
    for (std::size_t i = 0; i < cases.size(); ++i) {
        auto const& known = type_info<E>::cases[i];
        cases[i] = {enum_bits(known.value), field_tag(case_key<E>(i)), known.name, case_key<E>(i)};
    }
    return cases;
}();

/// The `EnumNames` of an enum that has `type_info`.
template <class E>
inline constexpr EnumNames enum_names{detail::span_of(enum_cases<E>), Flags<E>,
                                      is_signed<std::underlying_type_t<E>>};

} // namespace janus::detail
