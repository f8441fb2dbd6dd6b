#include <janus/values/characters.hpp>

#include <algorithm>
#include <span>

#include <fmt/format.h>

#include "values/unicode_tables.hpp"

namespace janus::characters {

namespace {

// Returns the run that contains the character, or null.
tables::Run const* find_run(std::span<tables::Run const> table, char32_t c)
{
    auto const run = std::ranges::lower_bound(table, c, {}, &tables::Run::last);
    return run != table.end() && run->first <= c && (c - run->first) % run->step == 0 ? &*run
                                                                                      : nullptr;
}

char32_t map_case(std::span<tables::Run const> table, char32_t c)
{
    tables::Run const* const run = find_run(table, c);
    return run ? static_cast<char32_t>(static_cast<int>(c) + run->offset) : c;
}

} // namespace

Option<std::int64_t> to_digit(char32_t c, std::int64_t radix, std::source_location where)
{
    constexpr std::int64_t max_radix = 36; // ten digits and 26 letters
    if (radix < 2 || radix > max_radix) {
        panic("P004", fmt::format("a radix must lie between 2 and 36, not {}", radix), where);
    }
    if (!is_ascii_alphanumeric(c)) {
        return none;
    }
    std::int64_t const value = is_ascii_digit(c) ? c - U'0' : to_ascii_lowercase(c) - U'a' + 10;
    return value < radix ? some(value) : none;
}

bool is_digit(char32_t c, std::int64_t radix, std::source_location where)
{
    return to_digit(c, radix, where).is_some();
}

bool is_whitespace(char32_t c)
{
    return c == ' ' || (c >= '\t' && c <= '\r') || c == 0x85 || c == 0xA0 || c == 0x1680 ||
           (c >= 0x2000 && c <= 0x200A) || c == 0x2028 || c == 0x2029 || c == 0x202F ||
           c == 0x205F || c == 0x3000;
}

bool is_numeric(char32_t c)
{
    return find_run(tables::numeric, c) != nullptr;
}

bool is_alphabetic(char32_t c)
{
    return is_ascii(c) ? is_ascii_alphabetic(c) : find_run(tables::alphabetic, c) != nullptr;
}

bool is_alphanumeric(char32_t c)
{
    return is_alphabetic(c) || is_numeric(c);
}

bool is_uppercase(char32_t c)
{
    return is_ascii(c) ? is_ascii_uppercase(c) : find_run(tables::uppercase, c) != nullptr;
}

bool is_lowercase(char32_t c)
{
    return is_ascii(c) ? is_ascii_lowercase(c) : find_run(tables::lowercase, c) != nullptr;
}

char32_t to_uppercase(char32_t c)
{
    return is_ascii(c) ? to_ascii_uppercase(c) : map_case(tables::to_uppercase, c);
}

char32_t to_lowercase(char32_t c)
{
    return is_ascii(c) ? to_ascii_lowercase(c) : map_case(tables::to_lowercase, c);
}

} // namespace janus::characters
