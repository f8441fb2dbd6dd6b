#include "admin/index_search.hpp"

#include <fmt/format.h>

#include <janus/detail/node/run_on.hpp>

#include "admin/grain_json.hpp"
#include "admin/grain_listing.hpp"
#include "queries/column_fields.hpp"
#include "schema/state_json.hpp"
#include "task/completion.hpp"

namespace janus::detail {

namespace {

namespace json = schema::json;

using SearchResult = Result<std::vector<ViewRow>, Error>;

std::size_t position_of_index(GrainType const& type, std::string const& name)
{
    for (std::size_t at = 0; type.exposed != nullptr && at < type.exposed->view.columns.size();
         ++at) {
        ViewColumn const& column = type.exposed->view.columns[at];
        if (column.role == ColumnRole::indexed && column.name == name) {
            return at;
        }
    }
    throw ApiError(ApiError::not_found,
                   fmt::format("{} has no field '{}' with `@index`", type.name, name));
}

// A column holds the stored name of an enum's case, which differs from its name after `@was`.
// Returns the cases of the field's enum, or none for any other field.
std::vector<schema::Member> cases_of_column(schema::Schema const& known, ViewColumn const& column)
{
    Layout const state = known.state();
    schema::Member const* const field = LayoutType(state).find_named(column.name);
    if (field == nullptr) {
        return {};
    }
    LayoutType const declared(state, field->type);
    LayoutType const type = declared.form() == LayoutForm::option ? declared.element() : declared;
    if (type.form() != LayoutForm::enumeration) {
        return {};
    }
    return {type.members().begin(), type.members().end()};
}

ColumnValue searched_value(schema::Schema const& known, ViewColumn const& column,
                           std::string const& text)
try {
    switch (column.type) {
    case ColumnType::boolean:
        return schema::parse(text).as_bool();
    case ColumnType::timestamp:
        return schema::timestamp_of_json(schema::parse(text)).value().micros();
    case ColumnType::integer:
        return schema::parse(text).as_int64();
    case ColumnType::u64:
        return schema::parse(text).to_number<std::uint64_t>();
    case ColumnType::real:
        return schema::parse(text).to_number<double>();
    case ColumnType::text:
    case ColumnType::opaque:
        break;
    }
    auto const cases = cases_of_column(known, column);
    auto const named = std::ranges::find(cases, text, &schema::Member::name);
    return named != cases.end() ? named->stored_name : text;
} catch (std::exception const&) {
    char const* const expected = column.type == ColumnType::boolean ? "true or false"
                                 : column.type == ColumnType::timestamp
                                     ? "the milliseconds since 1970"
                                     : "a number that fits the field";
    throw ApiError(ApiError::bad_request, fmt::format("'{}' is not a value of `{}`; write {}", text,
                                                      column.name, expected));
}

json::value found_value_json(schema::Schema const& known, ViewColumn const& column,
                             ColumnValue const& value)
{
    if (Option<Timestamp> time;
        column.type == ColumnType::timestamp && from_column(value, time) && time.is_some()) {
        return schema::json_of_timestamp(*time);
    }
    auto const convert = [&]<class Held>([[maybe_unused]] Held const& held) {
        if constexpr (std::is_same_v<Held, std::monostate>) {
            return json::value();
        } else if constexpr (std::is_same_v<Held, std::string>) {
            constexpr std::size_t max_bytes = 256; // the page of the grain has the whole text
            auto const cases = cases_of_column(known, column);
            auto const named = std::ranges::find(cases, held, &schema::Member::stored_name);
            return json::value(named != cases.end()      ? named->name
                               : held.size() > max_bytes ? held.substr(0, max_bytes) + "…"
                                                         : held);
        } else {
            return json::value(held);
        }
    };
    return std::visit(convert, value);
}

json::array found_grains_json(GrainHost const& host, GrainType const& type,
                              std::vector<ViewRow> const& rows)
{
    schema::Schema const known = schema_in_program(type);
    json::array grains;
    for (ViewRow const& row : rows) {
        json::object columns;
        for (std::size_t at = 0; at < row.values.size(); ++at) {
            if (ViewColumn const& column = type.exposed->view.columns[at];
                column.role != ColumnRole::key) {
                columns[column.name] = found_value_json(known, column, row.values[at]);
            }
        }
        grains.push_back({{"grain", grain_json(host, StoreKey{std::string(type.name), row.key})},
                          {"columns", std::move(columns)}});
    }
    return grains;
}

// This runs as an actor of the observed node, because a query may run code of the program.
Behaviour run_search(GrainType const& type, std::size_t column, Query<ColumnValue, ViewRow> query,
                     std::function<void(SearchResult)> report)
{
    auto querying = query_rows(type, column, std::move(query));
    SearchResult result = co_await querying;
    report(std::move(result));
}

} // namespace

Query<ColumnValue, ViewRow> IndexSearch::query_of(GrainType const& type, ViewColumn const& column,
                                                  ApiParameters const& parameters) const
{
    schema::Schema const known = schema_in_program(type);
    auto const given = [&](char const* name) {
        return parameters.has(name)
                   ? std::optional(searched_value(known, column, parameters.text(name)))
                   : std::nullopt;
    };
    Query<ColumnValue, ViewRow> query{given("equals"), given("from"), given("to")};
    query.limit = grains_per_page + 1; // the last row only shows that there is another page
    if (parameters.has("cursor")) {
        Position const position = cursors_.at(parameters.number("cursor"));
        if (position.type != &type) {
            throw ApiError(ApiError::bad_request,
                           "this cursor is for another type; start the search again");
        }
        query.after = position.last_row;
    }
    return query;
}

Task<json::value> IndexSearch::search(GrainType const& type, ApiParameters parameters)
{
    constexpr Duration search_timeout =
        seconds(15); // a query ends sooner, unless no worker is free
    std::size_t const column = position_of_index(type, parameters.text("index"));
    auto const query = query_of(type, type.exposed->view.columns[column], parameters);
    if (node_.runtime.is_stopping()) {
        throw ApiError(ApiError::unavailable, "this node is stopping; use another one");
    }
    Completion<SearchResult> const outcome;
    start_function(node_.runtime, run_search(type, column, query, outcome.callback()), true);
    auto waiting = outcome.wait(deadline_in(search_timeout.millis()));
    if (bool const is_done = co_await waiting; !is_done) {
        throw ApiError(ApiError::unavailable, "this node is too busy to search; use another one");
    }
    if (outcome.result().is_error()) {
        Error const& error = outcome.result().error();
        throw ApiError(error.name() == "InvalidQuery" ? ApiError::bad_request
                                                      : ApiError::unavailable,
                       fmt::format("the search has failed with {}", to_text(error).view()));
    }
    std::vector<ViewRow> rows = *std::move(outcome.result());
    std::optional<Position> next;
    if (rows.size() > grains_per_page) {
        rows.pop_back();
        next = Position{&type, rows.back()};
    }
    json::object response;
    response["grains"] = found_grains_json(node_.grains, type, rows);
    response["cursor"] = cursors_.remember(std::move(next));
    co_return json::value(std::move(response));
}

} // namespace janus::detail
