#include <janus/values/characters.hpp>

#include <clocale>
#include <cwctype>

#include <fmt/core.h>

namespace janus::characters {

namespace {

locale_t unicode_locale()
{
    static locale_t const locale = ::newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
    if (locale == nullptr) {
        panic("", "characters beyond ASCII need the locale C.UTF-8, which this system lacks");
    }
    return locale;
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

// The C library's `iswspace` leaves out the spaces at which a line must not be broken.
bool is_whitespace(char32_t c)
{
    return c == ' ' || (c >= '\t' && c <= '\r') || c == 0x85 || c == 0xA0 || c == 0x1680 ||
           (c >= 0x2000 && c <= 0x200A) || c == 0x2028 || c == 0x2029 || c == 0x202F ||
           c == 0x205F || c == 0x3000;
}

bool is_alphabetic(char32_t c)
{
    return is_ascii(c) ? is_ascii_alphabetic(c) : ::iswalpha_l(c, unicode_locale()) != 0;
}

bool is_alphanumeric(char32_t c)
{
    return is_ascii_digit(c) || is_alphabetic(c);
}

bool is_uppercase(char32_t c)
{
    return is_ascii(c) ? is_ascii_uppercase(c) : ::iswupper_l(c, unicode_locale()) != 0;
}

bool is_lowercase(char32_t c)
{
    return is_ascii(c) ? is_ascii_lowercase(c) : ::iswlower_l(c, unicode_locale()) != 0;
}

char32_t to_uppercase(char32_t c)
{
    return is_ascii(c) ? to_ascii_uppercase(c) : ::towupper_l(c, unicode_locale());
}

char32_t to_lowercase(char32_t c)
{
    return is_ascii(c) ? to_ascii_lowercase(c) : ::towlower_l(c, unicode_locale());
}

} // namespace janus::characters
