#include "semantics/program/literal_range.hpp"

#include "semantics/program/program.hpp"

#include <algorithm>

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

} // namespace janus::semantics
