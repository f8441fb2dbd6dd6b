#include "sql/value_text.hpp"

#include <algorithm>
#include <charconv>
#include <vector>

#include <fmt/format.h>

#include <janus/encoding.hpp>

namespace janus::detail {

namespace {

class SqlTimeScanner {
public:
    explicit SqlTimeScanner(std::string_view text) : rest_(text) {}

    std::optional<SqlTime> scan()
    {
        bool const is_before_christ = rest_.ends_with(" BC");
        rest_.remove_suffix(is_before_christ ? 3 : 0);
        std::int64_t const year = number(digit_count() == 5 ? 5 : 4);
        std::int64_t const month = number_after("-");
        std::int64_t const day = number_after("-");
        SqlTime read;
        std::int64_t hour = 0, minute = 0, second = 0, microseconds = 0;
        if (take(" T")) {
            hour = number(2);
            minute = number_after(":");
            second = take(":") ? number(2) : 0;
            microseconds = take(".") ? fraction(read.has_finer_digits) : 0;
            take(" ");
            read.has_offset = !rest_.empty();
            microseconds -= read.has_offset ? offset().micros() : 0;
        }
        Option<Timestamp> const time = Timestamp::from_date(is_before_christ ? 1 - year : year,
                                                            month, day, hour, minute, second);
        if (!is_valid_ || !rest_.empty() || time.is_none()) {
            return std::nullopt;
        }
        read.time = Timestamp::from_microseconds(time->micros() + microseconds);
        return read;
    }

private:
    std::size_t digit_count() const
    {
        return std::min(rest_.find_first_not_of("0123456789"), rest_.size());
    }

    // Consumes one character if it is among `choices`.
    bool take(std::string_view choices)
    {
        bool const matches = !rest_.empty() && choices.find(rest_[0]) != choices.npos;
        rest_.remove_prefix(matches ? 1 : 0);
        return matches;
    }

    std::int64_t number(std::size_t width)
    {
        std::int64_t value = 0;
        is_valid_ = is_valid_ && digit_count() >= width;
        if (is_valid_) {
            std::from_chars(rest_.data(), rest_.data() + width, value);
            rest_.remove_prefix(width);
        }
        return value;
    }

    std::int64_t number_after(std::string_view separator)
    {
        is_valid_ = take(separator) && is_valid_;
        return number(2);
    }

    std::int64_t fraction(bool& has_finer_digits)
    {
        constexpr std::size_t microsecond_digits = 6;
        std::size_t width = std::clamp<std::size_t>(digit_count(), 1, microsecond_digits);
        std::int64_t value = number(width);
        for (; width < microsecond_digits; ++width) {
            value *= 10;
        }
        std::string_view const finer = rest_.substr(0, digit_count());
        rest_.remove_prefix(finer.size());
        has_finer_digits = finer.find_first_not_of('0') != finer.npos;
        return value;
    }

    // The offset of a local mean time, which zones had before about 1900, has seconds.
    Duration offset()
    {
        if (take("Zz")) {
            return {};
        }
        bool const is_behind = take("-");
        is_valid_ = (is_behind || take("+")) && is_valid_;
        std::int64_t total = number(2) * 3'600;
        for (std::int64_t const unit : {60, 1}) {
            total += take(":") || digit_count() != 0 ? number(2) * unit : 0;
        }
        return seconds(is_behind ? -total : total);
    }

    std::string_view rest_;
    bool is_valid_ = true;
};

using NumberedTexts = std::vector<std::pair<String, std::int64_t>>;

void collect_sql_texts(NumberedTexts& texts, SqlValue const& value, std::int64_t number)
{
    constexpr std::int64_t min_length = 6; // shorter values would match the message's own words
    auto const* const json = std::get_if<SqlValue::Json>(&value.content);
    auto const* const text = json != nullptr ? &json->text : std::get_if<String>(&value.content);
    if (auto const* const elements = std::get_if<SqlValue::Elements>(&value.content)) {
        for (SqlValue const& element : *elements) {
            collect_sql_texts(texts, element, number);
        }
    } else if (text != nullptr && text->len() >= min_length) {
        texts.emplace_back(*text, number);
    }
}

} // namespace

std::string sql_time_text(Timestamp time)
{
    std::int64_t const year = date_format(time, "%Y").to_int().unwrap_or(0);
    std::string fraction = fmt::format(".{:06}", time.microsecond());
    fraction.resize(time.microsecond() == 0 ? 0 : fraction.ends_with("000") ? 4 : 7);
    return fmt::format("{:04}{}{}", year > 0 ? year : 1 - year,
                       date_format(time, "-%m-%d %H:%M:%S").view(), fraction);
}

std::optional<SqlTime> parse_sql_time(std::string_view text)
{
    return SqlTimeScanner(text).scan();
}

bool holds_sql_time(SqlValue const& value)
{
    auto const* const elements = std::get_if<SqlValue::Elements>(&value.content);
    return elements != nullptr ? std::ranges::any_of(*elements, &holds_sql_time)
                               : std::holds_alternative<Timestamp>(value.content);
}

String without_sql_parameters(String message, List<SqlValue> const& parameters)
{
    NumberedTexts texts;
    for (std::int64_t number = 0; SqlValue const& value : parameters) {
        collect_sql_texts(texts, value, ++number);
    }
    // The longest comes first, because a password may contain a user's name.
    std::ranges::stable_sort(texts, {}, [](auto const& entry) { return -entry.first.len(); });
    for (auto const& [text, number] : texts) {
        message = message.replace(text, fmt::format("${}", number));
    }
    return message;
}

} // namespace janus::detail
