// Dates as text (RFC 3339, RFC 9110).

#include <clocale>
#include <ctime>

#include <fmt/core.h>

#include <janus/encoding.hpp>

namespace janus {

namespace {

// Names of months are English, whatever the program has chosen.
locale_t plain_locale()
{
    static locale_t const made = ::newlocale(LC_ALL_MASK, "C", nullptr);
    return made;
}

std::int64_t thousandths_of(Timestamp time)
{
    return (time.millis() % 1'000 + 1'000) % 1'000;
}

Option<Timestamp> parsed_as(std::string const& text, char const* pattern, std::int64_t thousandths)
{
    std::tm parts{};
    if (::strptime_l(text.c_str(), pattern, &parts, plain_locale()) != text.c_str() + text.size()) {
        return none;
    }
    std::tm const given = parts;
    parts.tm_sec = 0; // a leap second is no wrong day
    std::int64_t const seconds = ::timegm(&parts) + given.tm_sec - given.tm_gmtoff;
    return parts.tm_mday == given.tm_mday
               ? Option<Timestamp>(Timestamp::from_milliseconds(seconds * 1'000 + thousandths))
               : none;
}

constexpr char const* http_date = "%a, %d %b %Y %H:%M:%S GMT";

} // namespace

String date_format(Timestamp time, String const& pattern)
{
    std::time_t const seconds = time.millis() / 1'000 - (time.millis() % 1'000 < 0 ? 1 : 0);
    std::tm parts{};
    ::gmtime_r(&seconds, &parts);
    std::string text(pattern.view().size() * 16 + 1, '\0');
    text.resize(
        ::strftime_l(text.data(), text.size(), pattern.to_std().c_str(), &parts, plain_locale()));
    return text;
}

String date_to_iso(Timestamp time)
{
    return date_format(time, fmt::format("%4Y-%m-%dT%H:%M:%S.{:03}Z", thousandths_of(time)));
}

String date_to_http(Timestamp time)
{
    return date_format(time, http_date);
}

Result<Timestamp, DecodeError> date_parse(String const& text)
{
    std::string whole = text.to_upper().to_std(), fraction;
    if (constexpr std::size_t point = 19; whole.find('.') == point) {
        fraction =
            whole.substr(point + 1, whole.find_first_not_of("0123456789", point + 1) - point - 1);
        whole.erase(point, fraction.size() + 1);
    }
    fraction.resize(3, '0');
    for (char const* const pattern :
         {"%Y-%m-%dT%H:%M:%S%z", "%Y-%m-%d %H:%M:%S%z", "%Y-%m-%d", http_date}) {
        if (Option<Timestamp> const time = parsed_as(whole, pattern, std::stoi(fraction))) {
            return *time;
        }
    }
    return DecodeError{DecodeError::Invalid{{}, "not a date such as 2026-12-25T10:30:00Z"}};
}

} // namespace janus
