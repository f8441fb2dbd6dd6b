// Runs a query or a count: checks its arguments, repeats it while the store or the index is not
// ready, and decodes the rows.

#include "queries/query.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "activation/grain_host.hpp"
#include "activation/row_reading.hpp"
#include "commit/grain_bugs.hpp"
#include "message/node_directory.hpp"
#include "message/observation/request_trace.hpp"
#include "message/runtime.hpp"
#include "queries/backfill.hpp"
#include "queries/column_fields.hpp"
#include "seams/backoff.hpp"
#include "store/view/columns.hpp"
#include "values/assertion.hpp"
#include "wire/wire_values.hpp"

namespace janus::detail {

namespace {

using UntypedQuery = Query<ColumnValue, ViewRow>;

// Returns all values that the query compares with.
ColumnValues values_in(UntypedQuery const& query, ColumnValues leading)
{
    for (std::optional<ColumnValue> const* const given : {&query.equals, &query.from, &query.to}) {
        if (*given) {
            leading.push_back(**given);
        }
    }
    return leading;
}

// Returns why the query is invalid, or an empty string.
std::string problem_of(UntypedQuery const& query, ColumnValues const& leading)
{
    if (query.limit < 0) {
        return "the limit of a query cannot be negative";
    }
    if (query.limit > max_query_limit) {
        return fmt::format("the limit of a query is at most {}; use `after:` to get more rows",
                           max_query_limit);
    }
    if (query.equals && (query.from || query.to)) {
        return "a query has either a value or the bounds `from:` and `to:`";
    }
    if (query.from == ColumnValue() || query.to == ColumnValue()) {
        return "the bounds of a query cannot be `none`";
    }
    for (ColumnValue const& given : values_in(query, leading)) {
        if (as_storable(given).index() != given.index()) {
            return "a query cannot search for a number that is not finite";
        }
    }
    return {};
}

/// A condition on one column with a text that is too long for the index to decide.
struct WholeTextRange {
    std::size_t column;
    std::optional<ColumnValue> min;
    std::optional<ColumnValue> max;

    bool contains(ColumnValue const& value) const
    {
        return (!min || *min <= value) && (!max || value <= *max);
    }
};

using WholeTextRanges = std::vector<WholeTextRange>;

bool has_long_text(std::optional<ColumnValue> const& value)
{
    return value && is_long_text(*value);
}

std::optional<ColumnValue> storable(std::optional<ColumnValue> const& value)
{
    return value ? std::optional(as_storable(*value)) : std::nullopt;
}

// `columns` has the positions of the index's fields.
WholeTextRanges whole_text_ranges_of(std::vector<std::size_t> const& columns,
                                     UntypedQuery const& query, ColumnValues const& leading)
{
    WholeTextRanges ranges{{columns.back(), storable(query.equals ? query.equals : query.from),
                            storable(query.equals ? query.equals : query.to)}};
    for (std::size_t i = 0; i < leading.size(); ++i) {
        ranges.push_back({columns[i], as_storable(leading[i]), as_storable(leading[i])});
    }
    std::erase_if(ranges, [](WholeTextRange const& range) {
        return !has_long_text(range.min) && !has_long_text(range.max);
    });
    return ranges;
}

// With a long text, the page may select too many rows, but never too few.
SelectPage page_of(std::size_t index, std::size_t last_column, UntypedQuery const& query,
                   ColumnValues const& leading)
{
    SelectPage page{index,
                    query.equals ? std::optional(as_indexed(*query.equals)) : std::nullopt,
                    storable(query.from),
                    storable(query.to),
                    query.descending,
                    static_cast<std::size_t>(query.limit)};
    if (has_long_text(page.from)) {
        cut_text(std::get<std::string>(*page.from), max_decisive_text);
    }
    if (query.after.is_some()) {
        page.after = {as_indexed((*query.after).values[last_column]), (*query.after).key};
    }
    std::ranges::transform(leading, std::back_inserter(page.leading), as_indexed);
    return page;
}

// A row lacks a column that this version has added until the backfill reaches it. That column is
// computed from the state here, so that adding a field does not disturb the existing queries.
// Returns false if such a row cannot be read, has been erased or changed since the query, has gone
// back with the failover of a worker, or is held up by the quarantine.
Task<bool> complete_rows(GrainHost& host, GrainType const& type, GrainView const& view,
                         std::vector<ViewResult::Row>& rows)
{
    std::string const mark = completeness_mark(view);
    std::vector<std::string> keys;
    std::vector<ViewResult::Row*> incomplete;
    for (ViewResult::Row& row : rows) {
        if (lacks_column(row.columns, mark) &&
            !std::ranges::all_of(decode_columns(view, row.columns),
                                 [](auto const& value) { return value.has_value(); })) {
            keys.push_back(row.key);
            incomplete.push_back(&row);
        }
    }
    if (keys.empty()) {
        co_return true;
    }
    auto reading = read_rows(host, type, keys);
    std::vector<LoadResult> results = co_await reading;
    std::vector<RowToCompute> states;
    for (std::size_t i = 0; i < keys.size(); ++i) {
        StoreRow& row = results[i].row;
        if (results[i].status != StoreStatus::done || !row.has_fields() ||
            row.stored_at < incomplete[i]->times.stored_at) {
            co_return false;
        }
        states.push_back({keys[i], std::move(row)});
    }
    auto computing = compute_columns(host, type, std::move(states));
    std::vector<std::optional<StoreColumns>> const computed = co_await computing;
    for (std::size_t i = 0; i < keys.size(); ++i) {
        if (!computed[i] || !complete_columns(view, incomplete[i]->columns, *computed[i])) {
            co_return false;
        }
    }
    co_return true;
}

// Expired rows stay in the index until the scan has erased them, so further pages fill their
// places, and those of the rows outside `ranges`. A grain that is written between two pages can be
// in both, and is returned once.
Task<ViewResult> select_visible(GrainHost& host, GrainType const& type, GrainView const& view,
                                SelectPage page, WholeTextRanges const& ranges)
{
    std::size_t const wanted = page.limit;
    auto const value_in = [&view](ViewResult::Row const& row, std::size_t column) {
        return decode_columns(view, row.columns)[column].value_or(ColumnValue());
    };
    ViewResult visible{StoreStatus::done};
    for (std::set<std::string> earlier_keys;;) {
        auto selecting = call_view(host.store(), {view, page});
        ViewResult found = co_await selecting;
        if (found.status != StoreStatus::done || page.purpose == SelectPage::Purpose::count ||
            (type.expiry == Duration() && ranges.empty())) {
            co_return found;
        }
        std::vector<TimedRow> rows;
        for (ViewResult::Row const& row : found.rows) {
            rows.push_back({{std::string(view.type), row.key}, row.times});
        }
        auto checking = check_visibility(LimitedReads(host), type, std::move(rows));
        RowVisibility const checked = co_await checking;
        if (checked.failure) {
            co_return ViewResult{.failure = *checked.failure};
        }
        for (std::size_t i = 0; i < found.rows.size() && visible.rows.size() < wanted; ++i) {
            bool const is_in_range = std::ranges::all_of(ranges, [&](WholeTextRange const& range) {
                return range.contains(value_in(found.rows[i], range.column));
            });
            if (checked.is_visible[i] && is_in_range &&
                earlier_keys.insert(found.rows[i].key).second) {
                visible.rows.push_back(found.rows[i]);
            }
        }
        if (visible.rows.size() == wanted || found.rows.size() < page.limit) {
            co_return visible;
        }
        ViewResult::Row const& last = found.rows.back();
        std::size_t const last_column = columns_of(view, view.indexes[page.index]).back();
        page.after = {as_indexed(value_in(last, last_column)), last.key};
        page.limit = std::min(page.limit * 2, static_cast<std::size_t>(max_query_limit));
    }
}

// A node without a lease may have missed a failover, and may be connected to the former primary.
Task<ViewResult> select_once(GrainHost& host, GrainType const& type, SelectPage const& page,
                             WholeTextRanges const& ranges)
{
    GrainView const& view = type.exposed->view;
    auto selecting = select_visible(host, type, view, page, ranges);
    ViewResult result = co_await selecting;
    if (result.refusal == ViewResult::Refusal::not_ready &&
        host.runtime().should_inject(bugs::ignores_incomplete_index)) {
        result.status = StoreStatus::done;
    }
    if (host.routes != nullptr && !host.routes->holds_lease()) {
        co_return ViewResult{.failure = {"this node is not an active member of the cluster."}};
    }
    auto completing = complete_rows(host, type, view, result.rows);
    bool const is_complete = co_await completing;
    co_return is_complete ? std::move(result) : ViewResult();
}

std::vector<ViewRow> decode_rows(GrainView const& view, std::vector<ViewResult::Row> rows)
{
    std::vector<ViewRow> decoded;
    for (ViewResult::Row& row : rows) {
        decoded.push_back({std::move(row.key), {}});
        for (std::optional<ColumnValue>& value : decode_columns(view, row.columns)) {
            bool const is_key = view.columns[decoded.back().values.size()].role == ColumnRole::key;
            decoded.back().is_complete &= value.has_value() || is_key;
            decoded.back().values.push_back(std::move(value).value_or(ColumnValue()));
        }
    }
    return decoded;
}

Error error_of_query(GrainHost& host, GrainType const& type, ViewIndex const& index,
                     ViewResult const& result)
{
    switch (result.refusal) {
    case ViewResult::Refusal::not_ready:
        return query_error("NotReady",
                           String(fmt::format("the index of {} by `{}` is still being built, or "
                                              "lacks a grain that `janusc state verify` names",
                                              type.name, field_list(index))));
    case ViewResult::Refusal::overloaded:
        return AskError{AskError::Overloaded{}};
    case ViewResult::Refusal::timed_out:
        return AskError{AskError::Timeout{}};
    case ViewResult::Refusal::none:
    case ViewResult::Refusal::name_taken:
    case ViewResult::Refusal::duplicate:
    case ViewResult::Refusal::forbidden:
        break;
    }
    if (!result.failure.text.empty()) {
        host.outage().report_permanent(fmt::format("{}.by_{}", type.name, query_name(index)),
                                       result.failure);
    }
    return AskError{AskError::StorageFailed{false}};
}

// Returns for how long a query is repeated if it has this result.
Duration retry_period_after(ViewResult const& result)
{
    if (result.refusal == ViewResult::Refusal::not_ready) {
        return readiness_timeout;
    }
    return result.refusal == ViewResult::Refusal::none ? view_request_timeout : Duration();
}

Task<Result<ViewResult, Error>> search_index(GrainType const& type, std::size_t position,
                                             UntypedQuery query, ColumnValues leading,
                                             SelectPage::Purpose purpose)
{
    JANUS_ASSERT(type.exposed != nullptr && position < type.exposed->view.indexes.size());
    ViewIndex const& index = type.exposed->view.indexes[position];
    bool const is_count = purpose == SelectPage::Purpose::count;
    if (std::string const problem = problem_of(query, leading); !problem.empty()) {
        co_return query_error("InvalidQuery", String(problem));
    }
    std::vector<std::size_t> const columns = columns_of(type.exposed->view, index);
    WholeTextRanges const ranges = whole_text_ranges_of(columns, query, leading);
    if (is_count && !ranges.empty()) {
        co_return query_error("InvalidQuery",
                              String(fmt::format("a count cannot search for a text of more than {} "
                                                 "bytes; count the rows of a query instead",
                                                 max_decisive_text)));
    }
    if (is_client(current_runtime())) {
        co_return query_error("NotOnClient",
                              "a client cannot run a query, because it has no access to "
                              "the store; ask a grain to run it");
    }
    if (query.limit == 0) {
        co_return ViewResult{StoreStatus::done};
    }
    GrainHost& host = host_of(current_runtime());
    auto const now = [&] { return nanoseconds(host.runtime().clock().boot_nanoseconds()); };
    SelectPage page = page_of(position, columns.back(), query, leading);
    page.purpose = purpose;
    Span span = begin_wait_span(SpanKind::client);
    if (span) {
        span.set_name(fmt::format("query {}.{}by_{}", shown_name(type.name),
                                  is_count ? "count_" : "", query_name(index)));
    }
    Duration const start = now();
    for (RetryBackoff backoff(min_query_backoff, max_query_backoff);;) {
        auto selecting = select_once(host, type, page, ranges);
        ViewResult result = co_await selecting;
        if (result.status == StoreStatus::done) {
            span.set("db.response.returned_rows", std::ssize(result.rows));
            end_wait_span(span);
            co_return std::move(result);
        }
        if (now() - start >= retry_period_after(result)) {
            Error error = error_of_query(host, type, index, result);
            end_wait_span(span, error.name().view());
            co_return error;
        }
        auto sleeping = sleep(backoff.next(host.runtime().random()));
        co_await sleeping;
    }
}

} // namespace

Task<Result<std::vector<ViewRow>, Error>> query_rows(GrainType const& type, std::size_t index,
                                                     UntypedQuery query, ColumnValues leading)
{
    auto searching =
        search_index(type, index, std::move(query), std::move(leading), SelectPage::Purpose::rows);
    Result<ViewResult, Error> found = co_await searching;
    if (found.is_error()) {
        co_return std::move(found).failure();
    }
    co_return decode_rows(type.exposed->view, std::move((*found).rows));
}

// -- converting the arguments and the rows of `grain_query`, through their WireTypes

struct PreparedQuery {
    GrainType const& type;
    std::size_t index;
    ColumnValues leading;
    Query<ColumnValue, ViewRow> query;
    WireType const* rows_type = nullptr; // null in a count
    RowKey const* key = nullptr;         // null in a count
};

namespace {

PreparedQuery prepare_condition(GrainType const& type, QueryCondition const& condition)
{
    auto const index =
        type.exposed ? find_index(type.exposed->view, condition.index) : std::nullopt;
    if (!index) {
        panic("P001", fmt::format("the grain has no index named {}", condition.index));
    }
    GrainView const& view = type.exposed->view;
    if (condition.leading.size() + 1 != columns_of(view, view.indexes[*index]).size()) {
        panic("P004", fmt::format("a query by {} needs a value for each field except the last one",
                                  condition.index));
    }
    auto const converted = [&](void const* value) {
        return value ? std::optional(to_column(value, condition.value_type)) : std::nullopt;
    };
    PreparedQuery prepared{
        type,
        *index,
        {},
        {converted(condition.equals), converted(condition.from), converted(condition.to)}};
    for (LeadingValue const& leading : condition.leading) {
        prepared.leading.push_back(to_column(leading.value, leading.type));
    }
    return prepared;
}

Task<Result<std::int64_t, Error>> run_count(PreparedQuery prepared)
{
    auto searching = search_index(prepared.type, prepared.index, std::move(prepared.query),
                                  std::move(prepared.leading), SelectPage::Purpose::count);
    Result<ViewResult, Error> found = co_await searching;
    if (found.is_error()) {
        co_return std::move(found).failure();
    }
    co_return (*found).count;
}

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
    visit_fields(row, *prepared.rows_type->element, [&](WireField const& field) {
        JANUS_ASSERT(column < found.values.size());
        if (column < prepared.key->parts) {
            key_fields.push_back({field.value, &field.type});
        } else {
            fits = fits && from_column(found.values[column], field.value, field.type);
        }
        ++column;
    });
    JANUS_ASSERT(key_fields.size() == prepared.key->parts);
    return fits && prepared.key->decode(found.key, key_fields.data());
}

} // namespace

QueryHandle prepare_query(GrainType const& type, QueryCondition const& condition,
                          QueryArguments const& arguments)
{
    auto prepared = std::make_shared<PreparedQuery>(prepare_condition(type, condition));
    prepared->query.descending = arguments.descending;
    prepared->query.limit = arguments.limit;
    if (arguments.after != nullptr) {
        prepared->query.after = to_view_row(arguments.after, arguments);
    }
    prepared->rows_type = &arguments.rows_type;
    prepared->key = &arguments.key;
    return prepared;
}

Task<Result<std::int64_t, Error>> count_grains(GrainType const& type,
                                               QueryCondition const& condition)
{
    return run_count(prepare_condition(type, condition));
}

Task<Result<Unit, Error>> run_query(QueryHandle prepared, void* rows)
{
    auto querying = query_rows(prepared->type, prepared->index, std::move(prepared->query),
                               std::move(prepared->leading));
    Result<std::vector<ViewRow>, Error> found = co_await querying;
    if (found.is_error()) {
        co_return std::move(found).failure();
    }
    std::vector<KeyField> key_fields;
    for (ViewRow const& one : *found) {
        bool fits = false;
        make_and_fill(rows, *prepared->rows_type, 0,
                      [&](void* row) { fits = from_view_row(one, row, *prepared, key_fields); });
        if (!fits || !one.is_complete) {
            co_return unreadable_row_error(prepared->type, one);
        }
    }
    co_return Unit{};
}

} // namespace janus::detail
