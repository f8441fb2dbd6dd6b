#pragma once
// The error type of number parsing.

#include <array>
#include <cstdint>
#include <string_view>

#include <janus/values/reflection/type_info.hpp>
#include <janus/values/variant.hpp>

namespace janus {

/// The reason why `to_int` or `to_float` could not parse a string. It has the shape of a generated
/// `error` type. Any thread may use it.
struct ParseError {
    /// The string is empty or consists of white space.
    struct Empty {
        friend bool operator==(Empty, Empty) = default;
    };
    /// The string is not a number.
    struct Invalid {
        friend bool operator==(Invalid, Invalid) = default;
    };
    /// The number does not fit into the type.
    struct OutOfRange {
        friend bool operator==(OutOfRange, OutOfRange) = default;
    };
    /// Names the cases, in the order of the alternatives of `value`.
    enum class Case : std::uint8_t { Empty, Invalid, OutOfRange };

    /// Holds the current case.
    Variant<Empty, Invalid, OutOfRange> value;

    friend bool operator==(ParseError const&, ParseError const&) = default;
};

template <> struct type_info<ParseError> {
    static constexpr std::string_view name = "ParseError";
    static constexpr bool may_skip_defaults = true;
    static constexpr bool is_error = true;
    static ErrorCodec const codec;
    static constexpr std::array<std::string_view, 3> cases{"Empty", "Invalid", "OutOfRange"};
};

} // namespace janus
