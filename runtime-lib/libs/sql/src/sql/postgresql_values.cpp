// Writes parameters in PostgreSQL's text format, checks the types that the server infers for them,
// converts its errors, and parses the values and arrays of its results.
#include "sql/postgresql_values.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <limits>
#include <utility>

#include <janus/encoding.hpp>

#include "sql/connection.hpp"
#include "sql/values.hpp"

namespace janus::detail {

// -- parameters and errors

namespace {

struct PostgresqlText {
    using Text = std::optional<std::string>;

    Text operator()(std::monostate) const { return std::nullopt; }
    Text operator()(bool value) const { return value ? "true" : "false"; }
    Text operator()(std::int64_t value) const { return fmt::to_string(value); }
    // Without a point, PostgreSQL would accept the text as an integer, and divide accordingly.
    Text operator()(double value) const
    {
        std::string const text = fmt::to_string(value);
        return text.find_first_not_of("-0123456789") == text.npos ? text + ".0" : text;
    }
    Text operator()(SqlValue::Decimal const& value) const { return value.digits.to_std(); }
    Text operator()(String const& value) const { return value.to_std(); }
    Text operator()(Bytes const& value) const { return "\\x" + hex_encode(value).to_std(); }
    Text operator()(Timestamp value) const
    {
        return sql_time_text(value) + (value < *Timestamp::from_date(1, 1, 1) ? "+00 BC" : "+00");
    }
    Text operator()(SqlValue::Json const& value) const { return value.text.to_std(); }
    Text operator()(SqlValue::Elements const& elements) const
    {
        std::string array = "{";
        for (SqlValue const& element : elements) {
            Text const text = std::visit(*this, element.content);
            array += array.size() == 1 ? "" : ",";
            array +=
                text ? fmt::format("\"{}\"",
                                   String(*text).replace("\\", "\\\\").replace("\"", "\\\"").view())
                     : "NULL";
        }
        return array + "}";
    }
};

std::string message_without_values(PostgresError const& error, List<SqlValue> const& parameters)
{
    std::string text = error.what();
    // An error about invalid data quotes that data, which may also come from a table.
    if (std::size_t const quote = text.find('"');
        quote != text.npos && error.sqlstate().starts_with("22")) {
        text.replace(quote, text.rfind('"') + 1 - quote, "(not shown)");
    }
    text = without_sql_parameters(text, parameters).to_std();
    return PostgresError(text, error.sqlstate()).cause();
}

// Returns 'b' for a value that only bytea reads unchanged, 's' for one that bytea would change, and
// 'f' for a float. A float is not declared, because an integer column would then round it.
char type_requirement(SqlValue const& value)
{
    if (auto const* const elements = std::get_if<SqlValue::Elements>(&value.content)) {
        for (SqlValue const& element : *elements) {
            if (char const requirement = type_requirement(element); requirement != ' ') {
                return requirement;
            }
        }
    }
    auto const* const json = std::get_if<SqlValue::Json>(&value.content);
    auto const* const text = json != nullptr ? &json->text : std::get_if<String>(&value.content);
    if (text != nullptr && text->contains("\\")) {
        return 's';
    }
    return std::holds_alternative<Bytes>(value.content)    ? 'b'
           : std::holds_alternative<double>(value.content) ? 'f'
                                                           : ' ';
}

// An integer gets the type that the same literal has in SQL, because many functions take no bigint.
std::uint32_t declared_type(SqlValue const& value)
{
    if (auto const* const number = std::get_if<std::int64_t>(&value.content)) {
        return std::in_range<std::int32_t>(*number) ? pg_type::int4 : pg_type::int8;
    }
    if (holds_sql_time(value)) {
        return std::holds_alternative<Timestamp>(value.content) ? pg_type::timestamptz
                                                                : pg_type::timestamptz_array;
    }
    return std::holds_alternative<SqlValue::Decimal>(value.content) ? pg_type::numeric : 0;
}

// A `$` in a literal may make the result too high.
std::int64_t highest_parameter(std::string_view code)
{
    std::int64_t highest = 0;
    for (std::size_t at = code.find('$'); at != code.npos; at = code.find('$', at + 1)) {
        std::int64_t number = 0;
        std::from_chars(code.data() + at + 1, code.data() + code.size(), number);
        highest = std::max(highest, number);
    }
    return highest;
}

// Plain SQL cannot raise an error, so the check reads a setting that does not exist. Its name is
// this prefix and the number of the parameter.
constexpr std::string_view wrong_parameter_prefix = "janus_wrong_parameter_";
// The name ends with this if the parameter is a list, and its type is not an array.
constexpr std::string_view wrong_list_suffix = "_list";

// Returns a character for each parameter, which is 'l' for a list that the server might read as a
// single value. `ANY` takes only an array, so the most common use of a list needs no check.
std::string doubtful_lists(SqlStatement const& statement)
{
    std::string marks;
    for (SqlValue const& value : statement.values) {
        bool const is_doubtful = std::holds_alternative<SqlValue::Elements>(value.content) &&
                                 !statement.code.to_ascii_lowercase().contains(
                                     fmt::format(" any(${})", marks.size() + 1));
        marks += is_doubtful ? 'l' : ' ';
    }
    return marks;
}

} // namespace

// The server would accept an extra parameter whose type is declared.
void prepare_postgresql_statement(Pipeline& server, char const* name, SqlStatement const& statement)
{
    std::int64_t const count =
        std::min(highest_parameter(statement.code.view()), statement.values.len());
    std::vector<std::uint32_t> types;
    for (std::int64_t at = 0; at < count; ++at) {
        types.push_back(declared_type(statement.values[at]));
    }
    server.prepare(name, statement.code.to_std().c_str(), types);
}

void queue_postgresql_type_check(Pipeline& server, SqlStatement const& statement)
{
    std::string requirements;
    for (SqlValue const& value : statement.values) {
        requirements += type_requirement(value);
    }
    std::string const lists = doubtful_lists(statement);
    bool const has_requirement = requirements.find_first_not_of(' ') != requirements.npos;
    bool const has_list = lists.find('l') != lists.npos;
    if (has_requirement || has_list) {
        server.queue("DEALLOCATE ALL");
        prepare_postgresql_statement(server, "checked", statement);
    }
    if (has_list) {
        server.queue(R"(
            SELECT current_setting($1::text || n || $2::text)
            FROM pg_prepared_statements,
                unnest(parameter_types) WITH ORDINALITY AS parameter(type, n)
            WHERE substr($3::text, n::int, 1) = 'l'
                AND (SELECT typcategory FROM pg_type WHERE oid = type) <> 'A')",
                     {wrong_parameter_prefix, wrong_list_suffix, lists});
    }
    if (!has_requirement) {
        return;
    }
    // A domain has the send function of its base type.
    server.queue(R"(
        SELECT current_setting($1::text || n)
        FROM pg_prepared_statements, unnest(parameter_types) WITH ORDINALITY AS parameter(type, n)
        WHERE EXISTS (
            SELECT FROM pg_type
            WHERE oid = (SELECT coalesce(nullif(typelem, 0), oid) FROM pg_type WHERE oid = type)
                AND substr($2::text, n::int, 1) IN (
                    CASE typsend WHEN 'byteasend'::regproc THEN 's' ELSE 'b' END,
                    CASE typcategory WHEN 'S' THEN 'f' END)))",
                 {wrong_parameter_prefix, requirements});
}

std::vector<std::optional<std::string>> postgresql_parameters(List<SqlValue> const& values)
{
    constexpr std::int64_t max_parameters = 65'535; // the protocol counts them in 16 bits
    if (values.len() > max_parameters) {
        throw sql_error<SqlError::Rejected>("the statement has more than {} parameters",
                                            max_parameters);
    }
    std::vector<std::optional<std::string>> texts;
    texts.reserve(static_cast<std::size_t>(values.len()));
    for (SqlValue const& value : values) {
        auto const& text = texts.emplace_back(std::visit(PostgresqlText(), value.content));
        if (text && text->find('\0') != text->npos) { // libpq would cut the text off there
            throw sql_error<SqlError::Rejected>(
                "the parameter ${} contains a NUL character, which PostgreSQL cannot store as "
                "text; use `Bytes` and a column of the type bytea",
                texts.size());
        }
    }
    return texts;
}

SqlError postgresql_refusal(PostgresError const& error, List<SqlValue> const& parameters)
{
    std::string const& code = error.sqlstate();
    if (auto const parts = String(error.what()).split_once(wrong_parameter_prefix);
        parts && code == "42704") { // undefined_object
        std::string_view const rest = std::get<1>(*parts).view();
        std::int64_t number = 0;
        char const* const end = std::from_chars(rest.data(), rest.data() + rest.size(), number).ptr;
        if (std::string_view(end, rest.data() + rest.size()).starts_with(wrong_list_suffix)) {
            return sql_error<SqlError::Rejected>(
                "PostgreSQL would take the list ${0} for a single value; write `= ANY(${0})` "
                "instead of `IN (${0})`, cast it to an array, or pass `json.value(…)` for JSON",
                number);
        }
        if (type_requirement(parameters.get(number - 1).unwrap_or(SqlValue())) == 'f') {
            return sql_error<SqlError::Rejected>(
                "PostgreSQL would take the float ${0} for text; write CAST(${0} AS float8)",
                number);
        }
        return sql_error<SqlError::Rejected>(
            "the parameter ${} mixes text and binary data; pass `Bytes` for the type bytea, and "
            "for no other type",
            number);
    }
    String const message =
        fmt::format("{} (SQLSTATE {})", message_without_values(error, parameters), code);
    if (code == "23505") { // unique_violation
        return {SqlError::Duplicate{message, code, error.constraint()}};
    }
    if (code.starts_with("23")) { // any other integrity constraint
        return {SqlError::Constraint{message, code, error.constraint()}};
    }
    if (code == "57014") { // query_canceled
        return {SqlError::Timeout{message, code}};
    }
    if (error.kind() == PostgresError::Kind::locked) {
        return {SqlError::Conflict{message, code}};
    }
    if (error.kind() == PostgresError::Kind::exhausted) {
        return {SqlError::Unavailable{message, code}};
    }
    return {SqlError::Rejected{message, code}};
}

// -- results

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
    constexpr std::uint32_t first_user_type = 16'384; // PostgreSQL's FirstNormalObjectId
    // Each pair has the numbers of an array type and of its element type in pg_type.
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
    // Commas separate the elements. An element may be quoted, and a backslash escapes a character.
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
