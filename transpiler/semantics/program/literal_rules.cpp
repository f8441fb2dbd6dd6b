// Checks numbers against the ranges of types, and parses the formats of interpolated values.

#include "semantics/program/literal_rules.hpp"

#include "semantics/program/program.hpp"

#include <fmt/format.h>

namespace janus::semantics {

bool literal_fits(Integer const& literal, TypeRef type)
{
    if (!is_integer(type) && type->kind != TypeKind::character) {
        return true;
    }
    int const bits = type->kind == TypeKind::character ? 32 : integer_bits(type);
    bool const is_signed = is_signed_integer(type);
    int const value_bits = is_signed ? bits - 1 : bits;
    if (literal.huge) {
        return value_bits == 128;
    }
    bool const negative = (literal.high >> 63) != 0;
    if (negative && !is_signed) {
        return false;
    }
    // All bits from the sign bit up must equal the sign bit.
    std::uint64_t const sign = negative ? ~std::uint64_t{0} : 0;
    if (value_bits < 64) {
        return literal.high == sign && ((literal.low ^ sign) >> value_bits) == 0;
    }
    return value_bits >= 127 || ((literal.high ^ sign) >> (value_bits - 64)) == 0;
}

bool becomes_number(TypeRef from, TypeRef to)
{
    auto const fits = [to](Case const& one) {
        std::int64_t const number = one.number.value_or(0);
        Integer literal;
        literal.low = static_cast<std::uint64_t>(number);
        literal.high = number < 0 ? ~std::uint64_t{0} : 0;
        return literal_fits(literal, to);
    };
    return from->kind == TypeKind::variants && from->variants->payload_free && is_integer(to) &&
           std::ranges::all_of(from->variants->cases, fits);
}

static bool is_align(char letter)
{
    return letter == '<' || letter == '>' || letter == '^';
}

static void skip_digits(std::string_view& rest)
{
    for (int count = 0; !rest.empty() && rest[0] >= '0' && rest[0] <= '9' && count < 4; ++count) {
        rest.remove_prefix(1);
    }
}

/// Parses a format and returns its final letter, or 0. Any input that is invalid remains in `rest`.
static char read_letter(std::string_view& rest)
{
    if (rest.size() >= 2 && is_align(rest[1])) {
        rest.remove_prefix(2);
    } else if (!rest.empty() && is_align(rest[0])) {
        rest.remove_prefix(1);
    }
    skip_digits(rest);
    if (!rest.empty() && rest[0] == '.') {
        rest.remove_prefix(1);
        skip_digits(rest);
    }
    if (rest.empty() || std::string_view("dfexXbos").find(rest[0]) == std::string_view::npos) {
        return 0;
    }
    char const letter = rest[0];
    rest.remove_prefix(1);
    return letter;
}

std::string format_error(std::string_view format, TypeRef type)
{
    std::string_view rest = format;
    char const letter = read_letter(rest);
    if (!rest.empty()) {
        return fmt::format("invalid format `{}`", format);
    }
    bool const number = is_integer(type) || is_float(type);
    bool const other = type->kind == TypeKind::structure || type->kind == TypeKind::boolean ||
                       type->kind == TypeKind::variants;
    bool const whole = std::string_view("dxXbo").find(letter) != std::string_view::npos;
    bool const fits =
        letter == 0 || (letter == 's' ? !number : !other && !(whole && is_float(type)));
    return fits ? "" : fmt::format("format `{}` cannot be used with `{}`", letter, to_string(type));
}

} // namespace janus::semantics
