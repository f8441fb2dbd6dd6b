// Converts the arguments and the rows of `grain_query`, through their WireTypes.

#include <fmt/format.h>

#include "activation/grain_host.hpp"
#include "message/runtime.hpp"
#include "queries/column_fields.hpp"
#include "queries/query_rows.hpp"
#include "values/assertion.hpp"
#include "wire/wire_values.hpp"

namespace janus::detail {

struct PreparedQuery {
    GrainType const& type;
    std::size_t column;
    WireType const& rows_type;
    RowKey const& key;
    Query<ColumnValue, ViewRow> query;
};

namespace {

Error unreadable_row_error(GrainType const& type, ViewRow const& row)
{
    host_of(current_runtime())
        .report_once(LogLevel::error,
                     fmt::format("a query of {} has found {}", type.name,
                                 row.is_complete
                                     ? "a key or a value that only another version of the program "
                                       "can read"
                                     : "a grain whose columns cannot be computed; `janusc state "
                                       "verify` names it"));
    return AskError{AskError::StorageFailed{false}};
}

ViewRow to_view_row(void const* row, QueryArguments const& arguments)
{
    ViewRow converted;
    std::vector<KeyField> fields;
    visit_fields(row, *arguments.rows_type.element, [&](WireField const& field) {
        converted.values.push_back(to_column(field.value, field.type));
        fields.push_back({field.value, &field.type});
    });
    JANUS_ASSERT(fields.size() >= arguments.key.parts);
    converted.key = arguments.key.encode(fields.data());
    return converted;
}

// `key_fields` is only a buffer, which all rows share.
bool from_view_row(ViewRow const& found, void* row, PreparedQuery const& prepared,
                   std::vector<KeyField>& key_fields)
{
    key_fields.clear();
    std::size_t column = 0;
    bool fits = true;
    visit_fields(row, *prepared.rows_type.element, [&](WireField const& field) {
        JANUS_ASSERT(column < found.values.size());
        if (column < prepared.key.parts) {
            key_fields.push_back({field.value, &field.type});
        } else {
            fits = fits && from_column(found.values[column], field.value, field.type);
        }
        ++column;
    });
    JANUS_ASSERT(key_fields.size() == prepared.key.parts);
    return fits && prepared.key.decode(found.key, key_fields.data());
}

} // namespace

QueryHandle prepare_query(GrainType const& type, std::size_t column,
                          QueryArguments const& arguments)
{
    auto const converted = [&](void const* value) {
        return value ? std::optional(to_column(value, arguments.value_type)) : std::nullopt;
    };
    Query<ColumnValue, ViewRow> query{converted(arguments.equals), converted(arguments.from),
                                      converted(arguments.to), arguments.descending,
                                      arguments.limit};
    if (arguments.after != nullptr) {
        query.after = to_view_row(arguments.after, arguments);
    }
    return std::make_shared<PreparedQuery>(
        PreparedQuery{type, column, arguments.rows_type, arguments.key, std::move(query)});
}

Task<Result<Unit, Error>> run_query(QueryHandle prepared, void* rows)
{
    auto querying = query_rows(prepared->type, prepared->column, std::move(prepared->query));
    Result<std::vector<ViewRow>, Error> found = co_await querying;
    if (found.is_error()) {
        co_return std::move(found).failure();
    }
    std::vector<KeyField> key_fields;
    for (ViewRow const& one : *found) {
        bool fits = false;
        make_and_fill(rows, prepared->rows_type, 0,
                      [&](void* row) { fits = from_view_row(one, row, *prepared, key_fields); });
        if (!fits || !one.is_complete) {
            co_return unreadable_row_error(prepared->type, one);
        }
    }
    co_return Unit{};
}

std::size_t position_of_column(GrainType const& type, std::string_view name)
{
    ViewColumns const columns = type.exposed ? type.exposed->view.columns : ViewColumns();
    for (std::size_t position = 0; position < columns.size(); ++position) {
        if (columns[position].name == name) {
            return position;
        }
    }
    panic("P001", fmt::format("the grain has no column named {}", name));
}

} // namespace janus::detail
