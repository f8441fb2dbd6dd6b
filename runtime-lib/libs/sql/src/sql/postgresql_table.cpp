// Reads the text format of PostgreSQL's results.

#include <algorithm>
#include <array>
#include <charconv>
#include <limits>

#include <janus/encoding.hpp>

#include "sql/postgresql_values.hpp"

namespace janus::detail {

namespace {

double parse_postgresql_float(std::string_view text)
{
    using Limits = std::numeric_limits<double>;
    if (text.ends_with("Infinity")) {
        return text[0] == '-' ? -Limits::infinity() : Limits::infinity();
    }
    return String(text).to_float().unwrap_or(Limits::quiet_NaN());
}

// With `bytea_output = escape`, a backslash is doubled or begins three octal digits.
Bytes parse_bytea(std::string_view text)
{
    if (text.starts_with("\\x")) {
        return hex_decode(text.substr(2)).unwrap();
    }
    std::string bytes;
    while (!text.empty()) {
        std::size_t const length = text[0] != '\\' ? 1 : text.starts_with("\\\\") ? 2 : 4;
        std::string_view const code = text.substr(0, length);
        auto byte = static_cast<unsigned char>(text[0]);
        std::from_chars(code.data() + 1, code.data() + code.size(), byte, 8);
        bytes += static_cast<char>(byte);
        text.remove_prefix(code.size());
    }
    return Bytes(bytes);
}

SqlValue parse_postgresql_value(std::uint32_t type, std::string_view text)
{
    switch (type) {
    case pg_type::boolean:
        return {text == "t"};
    case pg_type::int2:
    case pg_type::int4:
    case pg_type::int8:
    case pg_type::oid: {
        std::int64_t number = 0;
        std::from_chars(text.data(), text.data() + text.size(), number);
        return {number};
    }
    case pg_type::float4:
    case pg_type::float8:
        return {parse_postgresql_float(text)};
    case pg_type::numeric:
        return {SqlValue::Decimal{text}};
    case pg_type::bytea:
        return {parse_bytea(text)};
    default:
        return {String(text)};
    }
}

// Returns nothing unless the type may be an array. A result does not describe a type of the user,
// such as an array of an enum, so any such type counts as an array of text.
std::optional<std::uint32_t> postgresql_element_type(std::uint32_t type)
{
    using namespace pg_type;
    constexpr std::uint32_t first_user_type = 16'384;
    constexpr std::array<std::pair<std::uint32_t, std::uint32_t>, 9> parsed_arrays{
        {{1000, boolean},
         {1001, bytea},
         {1005, int2},
         {1007, int4},
         {1016, int8},
         {1021, float4},
         {1022, float8},
         {1028, oid},
         {1231, numeric}}};
    // These are the arrays of xml, json, cidr, money, name, text, char, varchar, macaddr, inet,
    // timestamp, date, time, timestamptz, interval, timetz, uuid and jsonb.
    constexpr std::array<std::uint32_t, 18> text_arrays{143,  199,  651,  791,  1003, 1009,
                                                        1014, 1015, 1040, 1041, 1115, 1182,
                                                        1183, 1185, 1187, 1270, 2951, 3807};
    for (auto const& [array, element] : parsed_arrays) {
        if (array == type) {
            return element;
        }
    }
    return type >= first_user_type || std::ranges::count(text_arrays, type) != 0
               ? std::optional(text)
               : std::nullopt;
}

// Returns nothing for an array with several dimensions, and for text that is not an array.
std::optional<SqlValue::Elements> parse_postgresql_array(std::uint32_t type, std::string_view text)
{
    if (text.starts_with('[')) { // The bounds are shown if the first index is not 1.
        text.remove_prefix(text.find('=') + 1);
    }
    if (!text.starts_with('{') || !text.ends_with('}') || text.starts_with("{{")) {
        return std::nullopt;
    }
    SqlValue::Elements elements;
    for (std::size_t at = 1; at + 1 < text.size(); ++at) {
        std::string element;
        bool const is_quoted = text[at] == '"';
        for (at += is_quoted ? 1 : 0; at + 1 < text.size() && text[at] != (is_quoted ? '"' : ',');
             ++at) {
            element += text[text[at] == '\\' ? ++at : at];
        }
        at += is_quoted ? 1 : 0;
        elements.push_back(!is_quoted && element == "NULL" ? SqlValue()
                                                           : parse_postgresql_value(type, element));
    }
    return elements;
}

bool is_utc_zone(std::string_view zone)
{
    zone.remove_prefix(zone.starts_with("Etc/") ? 4 : 0);
    constexpr std::array<std::string_view, 11> names{"UTC",       "UCT",       "GMT",     "GMT0",
                                                     "GMT+0",     "GMT-0",     "UTC0",    "Zulu",
                                                     "Universal", "Greenwich", "<+00>-00"};
    return std::ranges::count(names, zone) != 0;
}

class PostgresqlTable final : public SqlTable {
public:
    PostgresqlTable(Pipeline::Rows rows, std::string_view zone) : rows_(std::move(rows))
    {
        column_count = static_cast<std::size_t>(rows_.column_count());
        row_count = static_cast<std::size_t>(rows_.count());
        changed_rows = rows_.changed_count();
        is_in_utc = is_utc_zone(zone);
    }

    std::string_view column_name(std::size_t column) const override
    {
        return rows_.column_name(static_cast<int>(column));
    }

    SqlValue at(std::size_t row, std::size_t column) const override
    {
        int const field = static_cast<int>(column);
        return rows_.is_null(field, static_cast<int>(row))
                   ? SqlValue()
                   : parse_postgresql_value(rows_.column_type(field),
                                            rows_.bytes(field, static_cast<int>(row)));
    }

    std::optional<SqlValue::Elements> array_at(std::size_t row, std::size_t column) const override
    {
        int const field = static_cast<int>(column);
        auto const element = postgresql_element_type(rows_.column_type(field));
        return element ? parse_postgresql_array(*element, rows_.bytes(field, static_cast<int>(row)))
                       : std::nullopt;
    }

private:
    Pipeline::Rows rows_;
};

} // namespace

SqlRows postgresql_rows(Pipeline::Rows rows, std::string_view zone)
{
    return {std::make_shared<PostgresqlTable>(std::move(rows), zone)};
}

} // namespace janus::detail
