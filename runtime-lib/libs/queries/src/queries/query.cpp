// Runs a query or a count: checks its arguments, repeats it while the store or the index is not
// ready, and decodes the rows.

#include "queries/query.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "activation/grain_host.hpp"
#include "activation/row_reading.hpp"
#include "commit/grain_bugs.hpp"
#include "message/node_directory.hpp"
#include "message/observation/request_trace.hpp"
#include "message/runtime.hpp"
#include "queries/backfill.hpp"
#include "queries/column_fields.hpp"
#include "queries/query_admission.hpp"
#include "seams/backoff.hpp"
#include "store/view/columns.hpp"
#include "values/assertion.hpp"
#include "wire/wire_values.hpp"

namespace janus::detail {

namespace {

constexpr auto max_page_rows = static_cast<std::size_t>(max_query_limit);
constexpr std::size_t all_rows = INT64_MAX;

// A negative limit wraps around, and is then refused as too large.
std::size_t row_count_of(Option<std::int64_t> limit)
{
    return limit ? static_cast<std::size_t>(*limit) : all_rows;
}

// Returns all values that the page compares with.
std::vector<ColumnValue*> values_in(SelectPage& page)
{
    std::vector<ColumnValue*> values;
    for (ColumnValue& value : page.leading) {
        values.push_back(&value);
    }
    for (std::optional<ColumnValue>* const given : {&page.equals, &page.from, &page.to}) {
        if (*given) {
            values.push_back(&**given);
        }
    }
    return values;
}

// Applies `as_storable` to the caller's values. Returns why the page is invalid, or an empty
// string.
std::string make_page_storable(SelectPage& page)
{
    if (page.limit > max_page_rows && page.limit != all_rows) {
        return fmt::format("the limit of a query must be between 0 and {}; use `after:` or `limit: "
                           "null` to get more rows",
                           max_query_limit);
    }
    if (page.equals && (page.from || page.to)) {
        return "a query has either a value or the bounds `from:` and `to:`";
    }
    if (page.from == ColumnValue() || page.to == ColumnValue()) {
        return "the bounds of a query cannot be `none`";
    }
    for (ColumnValue* const value : values_in(page)) {
        ColumnValue const given = std::exchange(*value, as_storable(*value));
        if (given.index() != value->index()) {
            return "a query cannot search for a number that is not finite";
        }
        if (page.purpose == SelectPage::Purpose::count && is_long_text(*value)) {
            return fmt::format("a count cannot search for a text of more than {} bytes; count the "
                               "rows of a query instead",
                               max_decisive_text);
        }
    }
    return {};
}

// The index has only the beginning of a long text, so the result may select too many rows, but
// never too few.
SelectPage with_cut_texts(SelectPage page)
{
    std::ranges::transform(page.leading, page.leading.begin(), as_indexed);
    if (page.equals) {
        page.equals = as_indexed(*page.equals);
    }
    if (page.from && is_long_text(*page.from)) {
        cut_text(std::get<std::string>(*page.from), max_decisive_text);
    }
    return page;
}

// Returns a function that makes a ViewRow from each row that a query has found.
auto row_decoder(GrainView const& view)
{
    return [&view, decoder = ColumnDecoder(view)](ViewResult::Row const& row) {
        ViewRow decoded{row.key, {}};
        decoded.values.reserve(view.columns.size());
        for (std::optional<ColumnValue>& value : decoder.decode(row.columns)) {
            bool const is_key = view.columns[decoded.values.size()].role == ColumnRole::key;
            decoded.is_complete &= value.has_value() || is_key;
            decoded.values.push_back(std::move(value).value_or(ColumnValue()));
        }
        return decoded;
    };
}

// Returns the row's whole values for the fields of an index.
ColumnValues index_values_of(GrainView const& view, std::size_t index, ViewRow const& row)
{
    ColumnValues values;
    for (std::size_t const at : columns_of(view, view.indexes[index])) {
        values.push_back(row.values[at]);
    }
    return values;
}

SelectPage::Position position_of(GrainView const& view, std::size_t index, ViewRow const& row)
{
    return {as_indexed(index_values_of(view, index, row).back()), row.key};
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
    Task<> computing = compute_columns(host, type, states);
    co_await computing;
    for (std::size_t i = 0; i < keys.size(); ++i) {
        std::optional<StoreColumns> const& computed = states[i].computed;
        if (!computed || !complete_columns(view, incomplete[i]->columns, *computed)) {
            co_return false;
        }
    }
    co_return true;
}

// Expired rows stay in the index until the scan has erased them, so further pages fill their
// places, and those of the rows whose whole texts do not match. A grain that is written between two
// pages can be in both, and is returned once. The store cannot tell which rows have expired, so
// the count of a type with an expiry reads all pages.
Task<ViewResult> select_visible(GrainHost& host, GrainType const& type, SelectPage wanted)
{
    GrainView const& view = type.exposed->view;
    bool const has_long_text = std::ranges::any_of(
        values_in(wanted), [](ColumnValue const* value) { return is_long_text(*value); });
    bool const is_count = wanted.purpose == SelectPage::Purpose::count;
    if (is_count && type.expiry != Duration()) {
        wanted.purpose = SelectPage::Purpose::rows;
        wanted.limit = all_rows;
    }
    SelectPage page = with_cut_texts(wanted);
    page.limit = std::min(page.limit, max_page_rows);
    ViewResult visible{StoreStatus::done};
    for (std::set<std::string> earlier_keys;;) {
        auto selecting = call_view(host.store(), {view, page});
        ViewResult found = co_await selecting;
        if (found.status != StoreStatus::done || page.purpose == SelectPage::Purpose::count ||
            (type.expiry == Duration() && !has_long_text && wanted.limit != all_rows)) {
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
        auto const decode_row = row_decoder(view);
        for (std::size_t i = 0; i < found.rows.size() && visible.rows.size() < wanted.limit; ++i) {
            ViewResult::Row const& row = found.rows[i];
            bool const is_wanted =
                !has_long_text ||
                wanted.selects(index_values_of(view, page.index, decode_row(row)));
            if (checked.is_visible[i] && is_wanted && earlier_keys.insert(row.key).second) {
                if (is_count) {
                    ++visible.count;
                } else {
                    visible.rows.push_back(row);
                }
            }
        }
        if (visible.rows.size() == wanted.limit || found.rows.size() < page.limit) {
            co_return visible;
        }
        page.after = position_of(view, page.index, decode_row(found.rows.back()));
        page.limit = std::min(page.limit * 2, max_page_rows);
    }
}

// A node without a lease may have missed a failover, and may be connected to the former primary.
Task<ViewResult> select_once(GrainHost& host, GrainType const& type, SelectPage const& page)
{
    QueryAdmission::Ticket const ticket(host.runtime(), type, page);
    if (!ticket.is_admitted()) {
        host.runtime().overload.add(
            OverloadReport::Queue::store, type.name,
            [&] { return fmt::format("an index of {}", type.name); },
            [&] {
                return OverloadReport::delay_text("behind other queries", ticket.delay,
                                                  view_request_timeout);
            });
        co_return ViewResult{.refusal = ViewResult::Refusal::overloaded};
    }
    auto selecting = select_visible(host, type, page);
    ViewResult result = co_await selecting;
    if (result.refusal == ViewResult::Refusal::not_ready &&
        host.runtime().should_inject(bugs::ignores_incomplete_index)) {
        result.status = StoreStatus::done;
    }
    if (host.routes != nullptr && !host.routes->holds_lease()) {
        co_return ViewResult{.failure = {"this node is not an active member of the cluster."}};
    }
    auto completing = complete_rows(host, type, type.exposed->view, result.rows);
    bool const is_complete = co_await completing;
    co_return is_complete ? std::move(result) : ViewResult();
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

// `page` has the values and the limit as the caller has given them.
Task<Result<ViewResult, Error>> search_index(GrainType const& type, SelectPage page)
{
    JANUS_ASSERT(type.exposed != nullptr && page.index < type.exposed->view.indexes.size());
    ViewIndex const& index = type.exposed->view.indexes[page.index];
    bool const is_count = page.purpose == SelectPage::Purpose::count;
    if (std::string const problem = make_page_storable(page); !problem.empty()) {
        co_return query_error("InvalidQuery", String(problem));
    }
    if (is_client(current_runtime())) {
        co_return query_error("NotOnClient",
                              "a client cannot run a query, because it has no access to "
                              "the store; ask a grain to run it");
    }
    if (page.limit == 0 && !is_count) {
        co_return ViewResult{StoreStatus::done};
    }
    GrainHost& host = host_of(current_runtime());
    auto const now = [&] { return nanoseconds(host.runtime().clock().boot_nanoseconds()); };
    Span span = begin_wait_span(SpanKind::client);
    if (span) {
        span.set_name(fmt::format("query {}.{}by_{}", shown_name(type.name),
                                  is_count ? "count_" : "", query_name(index)));
    }
    Duration const start = now();
    for (RetryBackoff backoff(min_query_backoff, max_query_backoff);;) {
        auto selecting = select_once(host, type, page);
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
                                                     Query<ColumnValue, ViewRow> query)
{
    GrainView const& view = type.exposed->view;
    SelectPage page{index,    query.equals,     query.from,
                    query.to, query.descending, row_count_of(query.limit)};
    if (query.after.is_some()) {
        page.after = position_of(view, index, *query.after);
    }
    auto searching = search_index(type, std::move(page));
    Result<ViewResult, Error> found = co_await searching;
    if (found.is_error()) {
        co_return std::move(found).failure();
    }
    std::vector<ViewRow> rows;
    std::ranges::transform((*found).rows, std::back_inserter(rows), row_decoder(view));
    co_return std::move(rows);
}

// -- converting the arguments and the rows of `grain_query`, through their WireTypes

struct PreparedQuery {
    GrainType const& type;
    SelectPage page;
    WireType const& rows_type;
    RowKey const& key;
};

namespace {

SelectPage page_of(GrainType const& type, QueryArguments const& arguments)
{
    auto const index =
        type.exposed ? find_index(type.exposed->view, arguments.index) : std::nullopt;
    if (!index) {
        panic("P001", fmt::format("the grain has no index named {}", arguments.index));
    }
    GrainView const& view = type.exposed->view;
    if (arguments.leading.size() + 1 != columns_of(view, view.indexes[*index]).size()) {
        panic("P004", fmt::format("a query by {} needs a value for each field except the last one",
                                  arguments.index));
    }
    auto const converted = [&](void const* value) {
        return value ? std::optional(to_column(value, arguments.value_type)) : std::nullopt;
    };
    SelectPage page{*index,
                    converted(arguments.equals),
                    converted(arguments.from),
                    converted(arguments.to),
                    arguments.descending,
                    row_count_of(arguments.limit)};
    for (LeadingValue const& leading : arguments.leading) {
        page.leading.push_back(to_column(leading.value, leading.type));
    }
    return page;
}

Task<Result<std::int64_t, Error>> run_count(GrainType const& type, SelectPage page)
{
    page.purpose = SelectPage::Purpose::count;
    auto searching = search_index(type, std::move(page));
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
    visit_fields(row, *arguments.rows_type->element, [&](WireField const& field) {
        converted.values.push_back(to_column(field.value, field.type));
        fields.push_back({field.value, &field.type});
    });
    JANUS_ASSERT(fields.size() >= arguments.key->parts);
    converted.key = arguments.key->encode(fields.data());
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

QueryHandle prepare_query(GrainType const& type, QueryArguments const& arguments)
{
    SelectPage page = page_of(type, arguments);
    if (arguments.after != nullptr) {
        page.after =
            position_of(type.exposed->view, page.index, to_view_row(arguments.after, arguments));
    }
    return std::make_shared<PreparedQuery>(
        PreparedQuery{type, std::move(page), *arguments.rows_type, *arguments.key});
}

Task<Result<std::int64_t, Error>> count_grains(GrainType const& type,
                                               QueryArguments const& arguments)
{
    return run_count(type, page_of(type, arguments));
}

Task<Result<Unit, Error>> run_query(QueryHandle prepared, void* rows)
{
    auto searching = search_index(prepared->type, std::move(prepared->page));
    Result<ViewResult, Error> found = co_await searching;
    if (found.is_error()) {
        co_return std::move(found).failure();
    }
    std::vector<KeyField> key_fields;
    auto const decode_row = row_decoder(prepared->type.exposed->view);
    for (ViewResult::Row const& stored : (*found).rows) {
        ViewRow const one = decode_row(stored);
        bool fits = false;
        make_and_fill(rows, prepared->rows_type, 0,
                      [&](void* row) { fits = from_view_row(one, row, *prepared, key_fields); });
        if (!fits || !one.is_complete) {
            co_return unreadable_row_error(prepared->type, one);
        }
    }
    co_return Unit{};
}

} // namespace janus::detail
