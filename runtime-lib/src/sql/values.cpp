// Reads the values and rows that a database has returned.

#include <algorithm>
#include <charconv>
#include <cmath>
#include <vector>

#include <janus/encoding.hpp>
#include <janus/sql.hpp>

#include "sql/errors.hpp"
#include "sql/value_text.hpp"

namespace janus::detail {

namespace {

// The sum of a `numeric` column may be an integer that is written as `150.00`.
template <class T> bool try_parse_sql_integer(std::string_view digits, T& into)
{
    auto const [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), into);
    digits.remove_prefix(static_cast<std::size_t>(end - digits.data()));
    return error == std::errc() &&
           (digits.empty() ||
            (digits[0] == '.' && digits.find_first_not_of('0', 1) == digits.npos));
}

template <class T> bool try_copy_sql(SqlValue const& from, T& into)
{
    T const* const same = std::get_if<T>(&from.content);
    if (same != nullptr) {
        into = *same;
    }
    return same != nullptr;
}

std::string_view kind_of_sql_value(SqlValue const& value)
{
    constexpr std::array kinds{"NULL", "a boolean",   "an integer", "a float", "a decimal number",
                               "text", "binary data", "a time",     "a list"};
    static_assert(kinds.size() == std::variant_size_v<decltype(value.content)>);
    return kinds[value.content.index()];
}

// A time that was cut off would no longer equal its column, so a query that continues after it
// would repeat or skip rows.
bool has_fraction_of_microsecond(SqlValue const& time)
{
    auto const* const text = std::get_if<String>(&time.content);
    std::size_t const point = text != nullptr ? text->view().find('.') : std::string_view::npos;
    if (point == std::string_view::npos) {
        return false;
    }
    std::string_view const rest = text->view().substr(point + 1);
    return rest.find_first_not_of('0', 6) <
           std::min(rest.find_first_not_of("0123456789"), rest.size());
}

// SQLite compares times as text. One from its CURRENT_TIMESTAMP would come back with a fraction,
// and so be later than itself.
bool is_sqlite_default_time(SqlValue const& time)
{
    auto const* const text = std::get_if<String>(&time.content);
    return text != nullptr && text->view().size() == whole_second_time_bytes;
}

std::string_view remedy_for(SqlValue const& value, String const& type)
{
    if (type.contains("Timestamp") && has_fraction_of_microsecond(value)) {
        return "a `Timestamp` has only microseconds, so read the column as a `String`";
    }
    if (type.contains("Timestamp") && is_sqlite_default_time(value)) {
        return "without milliseconds it would not equal the same `Timestamp` in SQLite, so store "
               "or read it as strftime('%Y-%m-%d %H:%M:%f', …)";
    }
    return value == SqlValue() ? "use an option" : "change the type, or use CAST";
}

using NumberedTexts = std::vector<std::pair<String, std::int64_t>>;

void collect_sql_texts(NumberedTexts& texts, SqlValue const& value, std::int64_t number)
{
    constexpr std::int64_t min_length = 6; // shorter values would match the message's own words
    if (auto const* const elements = std::get_if<SqlValue::Elements>(&value.content)) {
        for (SqlValue const& element : *elements) {
            collect_sql_texts(texts, element, number);
        }
    } else if (String text; try_copy_sql(value, text) && text.len() >= min_length) {
        texts.emplace_back(text, number);
    }
}

} // namespace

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

std::string sql_time_text(Timestamp time)
{
    std::string text = date_to_iso(time).replace("T", " ").to_std();
    text.pop_back(); // the offset `Z`
    return text;
}

// SQLite has no booleans, and uses 0 and 1.
bool try_read_sql(SqlValue const& from, bool& into)
{
    if (auto const* const number = std::get_if<std::int64_t>(&from.content)) {
        into = *number == 1;
        return into || *number == 0;
    }
    return try_copy_sql(from, into);
}

bool try_read_sql(SqlValue const& from, std::int64_t& into)
{
    auto const* const decimal = std::get_if<SqlValue::Decimal>(&from.content);
    return decimal != nullptr ? try_parse_sql_integer(decimal->digits.view(), into)
                              : try_copy_sql(from, into);
}

// SQLite has no unsigned integers, so its views show them as text.
bool try_read_sql(SqlValue const& from, std::uint64_t& into)
{
    if (auto const* const number = std::get_if<std::int64_t>(&from.content)) {
        into = static_cast<std::uint64_t>(*number);
        return *number >= 0;
    }
    String digits;
    return try_read_sql(from, digits) && try_parse_sql_integer(digits.view(), into);
}

bool try_read_sql(SqlValue const& from, double& into)
{
    if (auto const* const number = std::get_if<std::int64_t>(&from.content)) {
        into = static_cast<double>(*number);
        return true;
    }
    if (auto const* const decimal = std::get_if<SqlValue::Decimal>(&from.content)) {
        auto const number = decimal->digits.to_float();
        into = number.unwrap_or(0.0);
        return number.is_ok();
    }
    return try_copy_sql(from, into);
}

bool try_read_sql(SqlValue const& from, float& into)
{
    double wide = 0;
    bool const is_number = try_read_sql(from, wide);
    into = static_cast<float>(wide);
    return is_number && std::isfinite(into) == std::isfinite(wide);
}

bool try_read_sql(SqlValue const& from, String& into)
{
    if (auto const* const decimal = std::get_if<SqlValue::Decimal>(&from.content)) {
        into = decimal->digits;
        return true;
    }
    return try_copy_sql(from, into);
}

bool try_read_sql(SqlValue const& from, Bytes& into)
{
    return try_copy_sql(from, into);
}

// The databases differ from RFC 3339 in that they omit the offset, or only its minutes.
bool try_read_sql(SqlValue const& from, Timestamp& into)
{
    auto const* const text = std::get_if<String>(&from.content);
    if (text == nullptr) {
        return try_copy_sql(from, into);
    }
    for (char const* const ending : {":00", "Z", ""}) {
        if (auto const time = date_parse(text->replace(" ", "T") + ending)) {
            into = *time;
            return !has_fraction_of_microsecond(from) && !is_sqlite_default_time(from);
        }
    }
    return false;
}

std::string_view SqlValueTable::column_name(std::size_t column) const
{
    return names[column].view();
}

SqlValue SqlValueTable::at(std::size_t row, std::size_t column) const
{
    return values[row * column_count + column];
}

// PostgreSQL turns unquoted names into lower case, so the case counts only if a name fits exactly.
void SqlRowReader::add_field(std::string_view type, std::string_view name, bool has_default)
{
    std::size_t found = absent;
    auto const search = [&](auto normalised) {
        for (std::size_t column = 0; column < table_.column_count; ++column) {
            if (normalised(table_.column_name(column)) == normalised(name) &&
                std::exchange(found, column) != absent) {
                throw sql_error<SqlError::Mismatch>(
                    "the result has two columns named '{}'; rename one with AS", name);
            }
        }
        return found != absent;
    };
    if (!search([](std::string_view text) { return text; }) &&
        !search([](std::string_view text) { return String(text).to_ascii_lowercase(); }) &&
        !has_default) {
        throw sql_error<SqlError::Mismatch>(
            "the result has no column for the field `{0}` of `{1}`; select one, or name it with "
            "AS {0}",
            name, short_name(type));
    }
    columns_.push_back(found);
}

void SqlRowReader::require_all_columns() const
{
    if (columns_.size() != table_.column_count) {
        throw sql_error<SqlError::Mismatch>(
            "the number of columns is {}, but the type of the rows takes {}", table_.column_count,
            columns_.size());
    }
}

void SqlRowReader::refuse_value(std::size_t row, std::size_t column, String const& type) const
{
    SqlValue const value = table_.at(row, column);
    throw sql_error<SqlError::Mismatch>(
        "column {} ('{}') of row {} is {} and does not fit into `{}`; {}", column + 1,
        table_.column_name(column), row + 1, kind_of_sql_value(value), type.view(),
        remedy_for(value, type));
}

} // namespace janus::detail

namespace janus {

bool SqlValue::operator==(SqlValue const& other) const = default;

void SqlStatement::refuse_parameter(std::int64_t number, String const& type,
                                    std::source_location where) const
{
    panic("P001",
          fmt::format("the statement has no parameter ${} of the type `{}`", number, type.view()),
          where);
}

SqlRows sql_changed(std::int64_t count)
{
    auto const table = std::make_shared<detail::SqlValueTable>();
    table->changed_rows = count;
    return {table};
}

} // namespace janus
