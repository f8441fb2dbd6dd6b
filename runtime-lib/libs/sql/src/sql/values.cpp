// Turns what a database has returned into Janus values: first times from text, then single values,
// and then whole rows, whose columns are matched with the fields of a type.
#include "sql/values.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <vector>

#include <fmt/format.h>

#include <janus/date.hpp>
#include <janus/json.hpp>
#include <janus/sql.hpp>

#include "sql/connection.hpp"

namespace janus::detail {

// -- the text forms that both engines share

namespace {

// A time as a database has written it.
struct SqlTime {
    Timestamp time;                // A text without an offset counts as UTC.
    bool has_finer_digits = false; // Whether a decimal after the sixth is not zero.
    bool has_offset = false;
};

// Parses `YYYY-MM-DD`, optionally followed by `hh:mm[:ss][.fraction][offset]` and by ` BC`.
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

// Reads the dates and times of PostgreSQL's style ISO, and those of SQLite's date functions.
std::optional<SqlTime> parse_sql_time(std::string_view text)
{
    return SqlTimeScanner(text).scan();
}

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

std::optional<Timestamp> read_sql_time(std::string_view text)
{
    std::optional<SqlTime> const read = SqlTimeScanner(text).scan();
    return read ? std::optional(read->time) : std::nullopt;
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

// -- reading values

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
                               "text", "binary data", "a time",     "JSON",    "a list"};
    static_assert(kinds.size() == std::variant_size_v<decltype(value.content)>);
    return kinds[value.content.index()];
}

// Returns why a text cannot be read as a `Timestamp`, or nothing if it can. A time that was cut off
// would no longer equal its column, so a query that continues after it would repeat or skip rows.
std::optional<std::string_view> problem_of_time(std::optional<SqlTime> const& read, bool is_in_utc)
{
    if (!read) {
        return "it is not a time such as 2026-12-25 10:30:00";
    }
    if (read->has_finer_digits) {
        return "a `Timestamp` has only microseconds, so read the column as a `String`";
    }
    if (!read->has_offset && !is_in_utc) {
        return "it has no time zone, and that of the session is not UTC; write CAST(… AS "
               "timestamptz) for a local time, or … AT TIME ZONE 'UTC'";
    }
    return std::nullopt;
}

// Returns the hint for the error about a value that does not fit its type.
std::string_view hint_for_value(SqlValue const& value, SqlShape shape, bool is_in_utc)
{
    if (auto const* const elements = std::get_if<SqlValue::Elements>(&value.content)) {
        auto const unread = std::ranges::find_if(*elements, [&](SqlValue const& element) {
            return element == SqlValue() ||
                   (shape.element == SqlShape::time && !holds_sql_time(element));
        });
        if (unread != elements->end()) {
            return hint_for_value(*unread, {shape.element}, is_in_utc);
        }
    }
    auto const* const text = std::get_if<String>(&value.content);
    if (text != nullptr && shape.element == SqlShape::time && !shape.is_list) {
        return problem_of_time(parse_sql_time(text->view()), is_in_utc).value_or("");
    }
    return value == SqlValue() ? "use an option" : "change the type, or use CAST";
}

// SQLite may store a document that is a number as that number.
SqlValue as_sql_json(SqlValue value)
{
    String text;
    if (auto const* const integer = std::get_if<std::int64_t>(&value.content)) {
        text = json_stringify(*integer);
    } else if (auto const* const real = std::get_if<double>(&value.content);
               real != nullptr && std::isfinite(*real)) {
        text = json_stringify(*real);
    } else if (!try_read_sql(value, text)) {
        return value;
    }
    return {SqlValue::Json{text}};
}

SqlValue as_sql_element(SqlValue value, SqlShape::Element wanted, bool is_in_utc)
{
    auto const* const text = std::get_if<String>(&value.content);
    if (wanted == SqlShape::time && text != nullptr) {
        std::optional<SqlTime> const read = parse_sql_time(text->view());
        return problem_of_time(read, is_in_utc) ? value : SqlValue{read->time};
    }
    if (wanted == SqlShape::json) {
        return as_sql_json(std::move(value));
    }
    return value;
}

SqlValue sql_value_of_json(JsonValue const& json)
{
    String const text = json.to_text();
    if (json.kind() == "number") {
        bool const is_integer = text.view().find_first_of(".eE") == std::string_view::npos;
        return is_integer && json.as_int().is_some() ? SqlValue{*json.as_int()}
               : is_integer                          ? SqlValue{SqlValue::Decimal{text}}
                                                     : SqlValue{*json.as_number()};
    }
    return json.is_null()               ? SqlValue()
           : json.as_bool().is_some()   ? SqlValue{*json.as_bool()}
           : json.as_string().is_some() ? SqlValue{*json.as_string()}
                                        : SqlValue{SqlValue::Json{text}};
}

// Returns nothing unless the value is a list, or the text of a JSON array.
std::optional<SqlValue::Elements> sql_elements_of(SqlValue const& value, SqlShape::Element wanted)
{
    if (auto const* const elements = std::get_if<SqlValue::Elements>(&value.content)) {
        return *elements;
    }
    JsonValue document;
    if (!try_read_sql(as_sql_json(value), document) || document.kind() != "array") {
        return std::nullopt;
    }
    SqlValue::Elements elements;
    for (std::int64_t at = 0; at < document.len(); ++at) {
        JsonValue const element = *document.at(at);
        elements.push_back(wanted == SqlShape::json ? sql_value(element)
                                                    : sql_value_of_json(element));
    }
    return elements;
}

} // namespace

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

bool try_read_sql(SqlValue const& from, Timestamp& into)
{
    return try_copy_sql(from, into);
}

bool try_read_sql(SqlValue const& from, JsonValue& into)
{
    auto const* const json = std::get_if<SqlValue::Json>(&from.content);
    if (json == nullptr) {
        return false;
    }
    auto const parsed = JsonValue::parse(json->text.view());
    into = parsed.unwrap_or(JsonValue());
    return parsed.is_ok();
}

SqlValue SqlTable::read(std::size_t row, std::size_t column, SqlShape shape) const
{
    if (!shape.is_list) {
        return as_sql_element(at(row, column), shape.element, is_in_utc);
    }
    std::optional<SqlValue::Elements> elements = array_at(row, column);
    if (!elements) {
        elements = sql_elements_of(at(row, column), shape.element);
    }
    if (!elements) {
        return at(row, column);
    }
    for (SqlValue& element : *elements) {
        element = as_sql_element(std::move(element), shape.element, is_in_utc);
    }
    return {*std::move(elements)};
}

std::string_view SqlValueTable::column_name(std::size_t column) const
{
    return names[column].view();
}

SqlValue SqlValueTable::at(std::size_t row, std::size_t column) const
{
    return values[row * column_count + column];
}

// -- reading rows

namespace {

/// Calls `visit(name, value, type, computed_default)` for each part of a row.
template <class Visit> void visit_sql_parts(void* row, SqlRowType const& row_type, Visit visit)
{
    struct Walk final : SqlPartVisitor {
        explicit Walk(Visit& its_visit) : visit(its_visit) {}

        void part(std::string_view name, void* value, SqlPartType const& type) override
        {
            visit(name, value, type, std::exchange(next_default, nullptr));
        }

        Visit& visit;
    } walk(visit);
    row_type.show(row, walk);
}

} // namespace

bool has_formatted_part(void* row, SqlRowType const& type)
{
    bool has_any = false;
    visit_sql_parts(row, type, [&](std::string_view, void*, SqlPartType const& part, FieldDefault) {
        has_any =
            has_any || part.shape.element == SqlShape::time || part.shape.element == SqlShape::real;
    });
    return has_any;
}

void SqlRowReader::read_into(void* made, SqlRowType const& type, std::size_t row)
{
    if (columns_.empty()) {
        find_columns(made, type);
    }
    std::size_t position = 0;
    visit_sql_parts(made, type,
                    [&](std::string_view, void* value, SqlPartType const& part, FieldDefault fill) {
                        std::size_t const column = columns_[position++];
                        if (column == absent && fill != nullptr) {
                            fill(value);
                        } else if (column != absent &&
                                   !part.read(table_.read(row, column, part.shape), value)) {
                            refuse_value(row, column, part.shape, part.name(value));
                        }
                    });
}

void SqlRowReader::find_columns(void* made, SqlRowType const& type)
{
    columns_.reserve(table_.column_count);
    visit_sql_parts(
        made, type, [&](std::string_view name, void*, SqlPartType const&, FieldDefault) {
            if (type.is_struct) {
                add_field(type.name, name, std::ranges::count(type.defaults, name) != 0);
            } else {
                columns_.push_back(columns_.size());
            }
        });
    if (!type.is_struct) {
        require_all_columns();
    }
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

void SqlRowReader::refuse_value(std::size_t row, std::size_t column, SqlShape shape,
                                String const& type) const
{
    SqlValue const value = table_.read(row, column, shape);
    throw sql_error<SqlError::Mismatch>(
        "column {} ('{}') of row {} is {} and does not fit into `{}`; {}", column + 1,
        table_.column_name(column), row + 1, kind_of_sql_value(table_.at(row, column)), type.view(),
        hint_for_value(value, shape, table_.is_in_utc));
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
