// Reads the store for the dashboard. Each request reads a bounded number of rows, so that it holds
// up the commits of grains only briefly.
#include "admin/stored_grains.hpp"

#include <fmt/format.h>

#include <janus/detail/node/run_on.hpp>

#include "activation/grain_host.hpp"
#include "activation/row_reading.hpp"
#include "admin/grain_json.hpp"
#include "admin/state_json.hpp"
#include "commit/grain_state.hpp"
#include "delivery/stored_message.hpp"
#include "delivery/stored_posts.hpp"
#include "message/runtime.hpp"
#include "queries/column_fields.hpp"
#include "schema/state_types.hpp"
#include "store/view/columns.hpp"
#include "task/until.hpp"

namespace janus::detail {

namespace {

namespace json = schema::json;

// -- reading rows, and listing the grains of a type

constexpr Duration admin_store_timeout = seconds(5);
constexpr std::size_t grains_per_page = 50;      // in a response of `GET /api/grains`
constexpr std::size_t rows_per_read = 64;        // commits wait behind the reads of one such page
constexpr std::size_t max_searched_rows = 4'096; // in one request

// The store's own message is in the log, and may name its address.
ApiError store_is_unavailable()
{
    return {ApiError::unavailable, "the store cannot be read at the moment; see the node's log"};
}

Task<std::vector<StoreKey>> await_listed_keys(Completion<ListResult> listed)
{
    auto waiting = listed.wait(deadline_in(admin_store_timeout.millis()));
    bool const is_done = co_await waiting;
    if (!is_done || listed.result().status != StoreStatus::done) {
        throw store_is_unavailable();
    }
    co_return std::move(listed.result().keys);
}

// Yields up to `limit` keys, starting at `from`.
Task<std::vector<StoreKey>> list_stored_keys(GrainHost& host, StoreKey from, std::size_t limit)
{
    Completion<ListResult> const listed;
    LimitedReads(host).list(std::move(from), limit, listed.callback());
    return await_listed_keys(listed);
}

// Yields the keys of up to `limit` rows that have work which is due by `until`, earliest first.
Task<std::vector<StoreKey>> list_due_keys(GrainHost& host, Timestamp until, std::size_t limit)
{
    Completion<ListResult> const listed;
    LimitedReads(host).due(1, until.millis(), limit, listed.callback());
    return await_listed_keys(listed);
}

json::object listed_grain_json(GrainHost const& host, StoreKey const& grain, FoundRow const& found)
{
    return {{"grain", grain_json(host, grain)},
            {"is_damaged", found.is_damaged},
            {"bytes", found.row.bytes.size()},
            {"stored_at_ms", found.row.stored_at.millis()},
            {"outbox", found.posts().outbox.len()}};
}

} // namespace

StoredPosts FoundRow::posts() const
{
    return row.has_state && !is_damaged ? decode_posts(row.bytes).unwrap_or(StoredPosts())
                                        : StoredPosts();
}

Task<> visit_stored_rows(GrainHost& host, std::vector<StoreKey> keys,
                         std::function<void(FoundRow&)> visit)
{
    PageReader reader(LimitedReads(host), keys);
    for (StoreKey& key : keys) {
        auto reading = reader.next(deadline_in(admin_store_timeout.millis()), WaitsFor::others);
        LoadResult result = co_await reading;
        if (result.status != StoreStatus::done && !result.failure.is_row_specific) {
            throw store_is_unavailable();
        }
        bool const is_damaged =
            result.status != StoreStatus::done || !StoredState().load(result.row);
        FoundRow found{std::move(key), std::move(result.row), is_damaged};
        visit(found);
    }
}

// The rows that erased grains have left behind are skipped, for at most `max_rounds` reads.
Task<json::value> GrainListing::list(GrainType const& type, std::int64_t cursor)
{
    constexpr int max_rounds = 20;
    std::optional<std::string> next = cursor != 0 ? cursors_.at(cursor) : std::string();
    json::array grains;
    for (int round = 0; round < max_rounds && next && grains.size() < grains_per_page; ++round) {
        std::size_t const wanted = grains_per_page - grains.size();
        auto listing = list_stored_keys(node_.grains, {std::string(type.name), *next}, wanted + 1);
        std::vector<StoreKey> keys = co_await listing;
        std::erase_if(keys, [&](StoreKey const& key) { return key.type != type.name; });
        next.reset();
        if (keys.size() > wanted) {
            next = keys.back().key;
            keys.pop_back();
        }
        auto reading = visit_stored_rows(node_.grains, keys, [&](FoundRow const& found) {
            if (found.is_damaged || found.row.has_fields()) {
                grains.push_back(listed_grain_json(node_.grains, found.key, found));
            }
        });
        co_await reading;
    }
    json::object response;
    response["grains"] = std::move(grains);
    response["cursor"] = cursors_.remember(next);
    co_return json::value(std::move(response));
}

// -- searching an index

namespace {

using SearchResult = Result<std::vector<ViewRow>, Error>;

std::size_t position_of_index(GrainType const& type, std::string const& name)
{
    auto const found = type.exposed ? find_index(type.exposed->view, name) : std::nullopt;
    if (found && type.exposed->view.indexes[*found].fields[1].empty()) {
        return *found;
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
Behaviour run_search(GrainType const& type, std::size_t index, Query<ColumnValue, ViewRow> query,
                     std::function<void(SearchResult)> report)
{
    auto querying = query_rows(type, index, std::move(query));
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
    std::size_t const index = position_of_index(type, parameters.text("index"));
    GrainView const& view = type.exposed->view;
    auto const query =
        query_of(type, view.columns[columns_of(view, view.indexes[index])[0]], parameters);
    if (node_.runtime.is_stopping()) {
        throw ApiError(ApiError::unavailable, "this node is stopping; use another one");
    }
    Completion<SearchResult> const outcome;
    start_function(node_.runtime, run_search(type, index, query, outcome.callback()),
                   /*is_background=*/true);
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

// -- the entries of tables

json::array table_names(GrainType const& type)
{
    Layout const state = schema_in_program(type).state();
    json::array names;
    for (schema::Member const& field : LayoutType(state).members()) {
        if (!field.is_secret && LayoutType(state, field.type).form() == LayoutForm::table) {
            names.emplace_back(field.name);
        }
    }
    return names;
}

Task<json::value> read_table_page(GrainHost& host, ApiParameters parameters)
{
    constexpr std::size_t entries_per_page = 50;
    StoreKey const grain = parameters.grain(host);
    GrainType const& type = parameters.grain_type(host);
    std::string const name = parameters.text("table");
    if (!std::ranges::contains(table_names(type), json::value(name))) {
        throw ApiError(ApiError::not_found,
                       fmt::format("{} has no table '{}', or that is secret", type.name, name));
    }
    schema::Schema known = schema_in_program(type);
    Layout const state = known.state();
    TableTag const tag = LayoutType(state).find_named(name)->tag;
    LayoutType const table = LayoutType(state).member(tag);
    bool is_damaged = false;
    bool is_used = false;
    auto reading = visit_stored_rows(host, std::vector<StoreKey>(1, grain), [&](FoundRow& found) {
        is_damaged = found.is_damaged;
        remove_conflicting_fields(known, found.row.layout); // such as a map before its migration
        is_used = found.row.has_fields() && schema::is_table_used(found.row.bytes, tag) &&
                  LayoutType(known.state()).has_member(tag);
    });
    co_await reading;
    EntryPage page{StoreStatus::done};
    if (is_used && !is_damaged) {
        EntryQuery query{.grain = grain, .table = tag, .limit = entries_per_page + 1};
        if (parameters.has("after")) {
            query.keys = schema::keys_after(table, parameters.text("after"));
        }
        Completion<EntryPage> const read;
        host.store().features().tables->read_entries(std::move(query), read.callback());
        auto waiting = read.wait(deadline_in(admin_store_timeout.millis()));
        if (bool const is_done = co_await waiting; !is_done) {
            throw store_is_unavailable();
        }
        page = std::move(read.result());
    }
    if (is_damaged || page.failure.is_row_specific) {
        throw ApiError(ApiError::conflict, "the grain is damaged; see `janusc state verify`");
    }
    if (page.status != StoreStatus::done) {
        throw store_is_unavailable();
    }
    co_return json::value(
        schema::json_of_entries(table, std::move(page), entries_per_page, lookup_in_program(host)));
}

// -- dead letters and pending posts

Task<json::value> DeadLetterSearch::search(std::int64_t cursor)
{
    constexpr std::size_t enough_letters = 100;
    std::optional<StoreKey> next = skip_to_sender(cursor != 0 ? cursors_.at(cursor) : StoreKey());
    json::array letters;
    std::size_t searched = 0;
    while (next && searched < max_searched_rows && letters.size() < enough_letters) {
        auto listing = list_stored_keys(host_, *next, rows_per_read + 1);
        std::vector<StoreKey> keys = co_await listing;
        next.reset();
        if (keys.size() > rows_per_read) {
            next = skip_to_sender(keys.back());
            keys.pop_back();
        }
        std::erase_if(keys, [this](StoreKey const& key) { return skip_to_sender(key) != key; });
        searched += keys.size();
        auto reading = visit_stored_rows(host_, std::move(keys), [&](FoundRow const& found) {
            json::array const more = dead_letters_json(host_, found.key, found.posts());
            letters.insert(letters.end(), more.begin(), more.end());
        });
        co_await reading;
    }
    json::object response;
    response["dead_letters"] = std::move(letters);
    response["searched"] = searched;
    response["cursor"] = cursors_.remember(next);
    co_return json::value(std::move(response));
}

std::optional<StoreKey> DeadLetterSearch::skip_to_sender(StoreKey const& from) const
{
    std::optional<StoreKey> first;
    for (GrainType const* const type : host_.types()) {
        if (type->posts && type->name >= from.type && (!first || type->name < first->type)) {
            first = type->name == from.type ? from : StoreKey{std::string(type->name), ""};
        }
    }
    return first;
}

json::array pending_posts_json(GrainHost const& host, StoreKey const& sender,
                               StoredPosts const& posts, std::size_t limit)
{
    json::array all;
    for (auto const& [number, post] : posts.outbox) {
        if (all.size() == limit) {
            break;
        }
        StoreKey const receiver{post.receiver.type.to_std(), std::string(post.receiver.key.view())};
        all.push_back({{"sender", grain_json(host, sender)},
                       {"outbox", posts.outbox.len()},
                       {"number", digits_of(number)},
                       {"made_at_ms", post.made_at.millis()},
                       {"receiver", grain_json(host, receiver)},
                       {"message", text_of_message(post.message)},
                       {"crashes", post.crashes},
                       {"is_recalled", post.is_recalled},
                       {"error", shown_error_of(post)}});
    }
    return all;
}

// A row with pending posts is due a second after they were made, so the store's index of reminders
// finds the senders, however many other grains there are.
Task<json::value> find_pending_posts(GrainHost& host)
{
    constexpr std::size_t max_per_sender = 5; // one long outbox must not hide the others
    Duration const due_by = nanoseconds(host.runtime().clock().wall_nanoseconds()) + seconds(1);
    auto listing =
        list_due_keys(host, Timestamp::from_milliseconds(due_by.millis()), max_searched_rows);
    std::vector<StoreKey> const keys = co_await listing;
    json::array posts;
    for (std::span rest(keys); !rest.empty() && posts.size() < max_shown_posts;) {
        auto const page = rest.first(std::min(rows_per_read, rest.size()));
        rest = rest.subspan(page.size());
        auto reading =
            visit_stored_rows(host, {page.begin(), page.end()}, [&](FoundRow const& found) {
                std::size_t const limit = std::min(max_per_sender, max_shown_posts - posts.size());
                json::array const more = pending_posts_json(host, found.key, found.posts(), limit);
                posts.insert(posts.end(), more.begin(), more.end());
            });
        co_await reading;
    }
    json::object response;
    response["has_all_senders"] = keys.size() < max_searched_rows && posts.size() < max_shown_posts;
    response["pending_posts"] = std::move(posts);
    co_return json::value(std::move(response));
}

} // namespace janus::detail
