// The conformance suite for the view requests of every store.

#include <catch2.hpp>

#include <limits>

#include "../providers.hpp"
#include "sample_view.hpp"
#include "store/view/view_sql.hpp"

namespace sample_view {

namespace {

template <class T> using Limits = std::numeric_limits<T>;

// Returns awkward values of a column in ascending order.
std::vector<ColumnValue> ordered_values(Column column)
{
    switch (account_columns[column].type) {
    case ColumnType::text:
        return {std::string(),
                std::string("\t\n\x01"),
                std::string("\"\\u0000'"),
                std::string("10"),
                std::string("9"),
                std::string("Z"),
                std::string("a"),
                std::string("null"),
                std::string("\u00E5"),
                std::string("\U0001F600")};
    case ColumnType::u64:
        return {std::uint64_t{0},
                std::uint64_t{9},
                std::uint64_t{10},
                std::uint64_t{1} << 63,
                Limits<std::uint64_t>::max() - 1,
                Limits<std::uint64_t>::max()};
    case ColumnType::real:
        return {
            Limits<double>::lowest(), -1.0, -1e-300, 0.0, 1e-300, 0.1, 0.3, 0.1 + 0.2, 1.0, 1e20,
            Limits<double>::max()};
    case ColumnType::boolean:
        return {false, true};
    case ColumnType::timestamp: // the SQL view does not tell the first three or the last three
                                // apart
        return {
            Limits<std::int64_t>::min(), min_shown_time - 1,  min_shown_time, std::int64_t{-1},
            std::int64_t{1'000},         std::int64_t{1'001}, max_shown_time, max_shown_time + 1,
            Limits<std::int64_t>::max()};
    default:
        return {Limits<std::int64_t>::min(),
                std::int64_t{-1},
                std::int64_t{9},
                std::int64_t{10},
                Limits<std::int64_t>::max() - 1,
                Limits<std::int64_t>::max()};
    }
}

// Returns the keys of all pages, as a program would read them.
std::string keys_of_all_pages(Store& store, SelectPage page)
{
    std::string keys;
    for (;;) {
        ViewResult const result = try_request(store, {accounts, page});
        INFO(result.failure.text);
        REQUIRE(result.status == StoreStatus::done);
        for (ViewResult::Row const& row : result.rows) {
            keys += row.key + ' ';
            ColumnValue const value =
                decode_columns(accounts, row.columns)[city + page.index].value();
            page.after = {as_indexed(value), row.key};
        }
        REQUIRE(keys.size() < 100'000);
        if (result.rows.size() < page.limit) {
            return keys;
        }
    }
}

} // namespace

TEMPLATE_TEST_CASE("a store orders and pages the values of every type", "[store][query]",
                   MemoryProvider, ModelProvider, DURABLE_PROVIDERS)
{
    TestType provider;
    auto const store = provider.open();
    update_schema(*store);
    constexpr std::size_t row_count = 24;
    auto const key_of = [](std::size_t row) {
        return std::string(1, static_cast<char>('a' + row));
    };
    auto const value_of = [](Column column, std::size_t row) {
        std::vector<ColumnValue> const values = ordered_values(column);
        return row % 12 == 11 ? ColumnValue() : values[row % 12 % values.size()];
    };
    constexpr std::array indexed{city, balance, serial, ratio, is_open, since};
    for (std::size_t row = 0; row < row_count; ++row) {
        std::vector<std::pair<Column, ColumnValue>> fields;
        for (Column const column : indexed) {
            fields.emplace_back(column, value_of(column, row));
        }
        put(*store, key_of(row), fields);
    }
    for (Column const column : indexed) {
        std::vector<ColumnValue> const values = ordered_values(column);
        auto const check = [&](SelectPage page, std::vector<ColumnValue> const& wanted) {
            std::string keys;
            for (ColumnValue const& value : wanted) {
                for (std::size_t row = 0; row < row_count; ++row) {
                    keys += value_of(column, row) == value ? key_of(row) + ' ' : "";
                }
            }
            CAPTURE(column, page.limit, wanted.size());
            page.index = index_by(column);
            CHECK(keys_of_all_pages(*store, page) == keys);
            page.descending = true;
            std::reverse(keys.begin(), keys.end() - 1);
            CHECK(keys_of_all_pages(*store, page) == keys);
        };
        check({.limit = 5}, values);
        check({.from = values[1], .limit = 100}, {values.begin() + 1, values.end()});
        check({.to = values[1], .limit = 3}, {values[0], values[1]});
        check({.equals = values.back(), .limit = 1}, {values.back()});
        check({.equals = ColumnValue(), .limit = 1}, {ColumnValue()});
    }
}

TEMPLATE_TEST_CASE("a position outside the range of a query does not widen it", "[store][query]",
                   MemoryProvider, SqliteProvider)
{
    TestType provider;
    auto const store = provider.open();
    for (std::int64_t const value : {1, 2, 3, 4, 5}) {
        put(*store, std::to_string(value), {{balance, value}});
    }
    auto const after = [&](ColumnValue const& value, bool descending) {
        return keys_from(*store, {accounts, SelectPage{index_by(balance),
                                                       {},
                                                       std::int64_t{3},
                                                       std::int64_t{3},
                                                       descending,
                                                       10,
                                                       {{value, "0"}}}});
    };
    CHECK(after(std::int64_t{1}, false) == "3 ");
    CHECK(after(ColumnValue(), false) == "3 ");
    CHECK(after(std::int64_t{4}, false) == "");
    CHECK(after(std::int64_t{5}, true) == "3 ");
    CHECK(after(std::int64_t{2}, true) == "");
}

TEMPLATE_TEST_CASE("no value makes a store refuse a write", "[store][query]", MemoryProvider,
                   DURABLE_PROVIDERS)
{
    TestType provider;
    auto const store = provider.open();
    update_schema(*store);
    std::string const long_text = "~" + noise(100'000, 1);
    std::string const split_character = std::string(max_indexed_text - 1, 'c') + "\u00E5";
    std::vector<std::string> const keys{noise(2'400, 2), noise(2'400, 3) + "a",
                                        noise(2'400, 3) + noise(5'000, 4)};
    for (std::string const& key : keys) {
        put(*store, key, {{city, long_text}});
    }
    put(*store, "nul", {{city, std::string("a\0b\xFF", 4)}, {ratio, Limits<double>::quiet_NaN()}});
    put(*store, "split", {{city, split_character}, {ratio, -Limits<double>::infinity()}});
    put(*store, "tiny", {{ratio, Limits<double>::denorm_min()}});
    put(*store, "zero", {{ratio, -0.0}});

    ViewResult const found = try_request(*store, all_by(city));
    REQUIRE(found.rows.size() == 5);
    auto const city_of = [&](std::size_t row) {
        return std::get<std::string>(
            decode_columns(accounts, found.rows[row].columns)[city].value());
    };
    CHECK(city_of(0) == "a\uFFFDb\uFFFD");
    CHECK(city_of(1) == split_character);
    CHECK((city_of(2) == long_text));
    CHECK(keys_from(*store, all_by(ratio)) == "zero tiny ");
    std::string const paged =
        keys_of_all_pages(*store, {.index = index_by(city), .from = std::string("~"), .limit = 1});
    CHECK(paged.size() == keys[0].size() + keys[1].size() + keys[2].size() + 3);
    CHECK(
        std::ranges::all_of(keys, [&](auto const& key) { return paged.find(key) != paged.npos; }));
}

TEMPLATE_TEST_CASE("a version with other initial values leaves the indexes ready", "[store][query]",
                   MemoryProvider, DURABLE_PROVIDERS)
{
    TestType provider;
    auto const store = provider.open();
    update_schema(*store);
    auto columns = account_columns;
    ColumnValues values(columns.size());
    constexpr std::array indexed{city, balance, serial, ratio, is_open, since};
    for (Column const column : indexed) {
        columns[column].origin = 7;
        values[column] = ordered_values(column)[1];
    }
    janus::GrainView const newer{accounts.type, accounts.name, accounts.revision, columns,
                                 account_indexes};
    janus::StoreColumns const none;
    put(*store, next_write(*store, "computed", ColumnEncoder(accounts, &none).encode(values)));
    put(*store, next_write(*store, "written", encode_columns(newer, values)));
    for (Column const column : indexed) {
        CAPTURE(column);
        SelectPage const page{.index = index_by(column), .equals = values[column], .limit = 5};
        CHECK(keys_from(*store, {accounts, page}) == "computed written ");
        CHECK(try_request(*store, {newer, page}).refusal == ViewResult::Refusal::not_ready);
    }
}

TEMPLATE_TEST_CASE("every kind of write sets the columns", "[store][query]", MemoryProvider,
                   DURABLE_PROVIDERS)
{
    TestType provider;
    auto const store = provider.open();
    update_schema(*store);
    store_calls::load(*store, row_key("only claimed"));
    store_calls::result_of<janus::LoadResult>(*store, &Store::claim,
                                              janus::StoreClaim{row_key("also claimed")});
    std::int64_t step = 0;
    auto const check_write = [&](Column changed, std::string const& bytes, bool appends) {
        janus::StoreWrite write = next_write(*store, "a", columns_with("a", {{changed, ++step}}));
        write.bytes = bytes;
        write.appends = appends;
        put(*store, write);
        CAPTURE(step);
        CHECK(
            keys_from(*store, {accounts, SelectPage{index_by(balance), step, {}, {}, false, 5}}) ==
            (changed == balance ? "a " : ""));
        CHECK(decode_columns(accounts, store_calls::load(*store, row_key("a")).row.columns) ==
              decode_columns(accounts, write.columns));
    };
    for (std::string const& bytes : {std::string("small"), std::string(5'000, 'x')}) {
        for (Column const changed : {balance, balance, visits, visits}) {
            check_write(changed, bytes, false);
        }
        check_write(balance, "change", true);
    }
    janus::StoreWrite erasure = next_write(*store, "a", columns_with("a", {{balance, step}}));
    erasure.erase = true;
    put(*store, erasure);
    janus::StoreWrite only_posts = next_write(*store, "b", {});
    only_posts.revision = 0;
    put(*store, only_posts);
    CHECK(keys_from(*store, all_by(balance)) == "");
    CHECK(keys_from(*store, {accounts, SelectPage{.index = index_by(balance),
                                                  .equals = ColumnValue(),
                                                  .limit = 5}}) == "");

    // Writes that are submitted together are grouped into one statement by PostgreSQL.
    std::vector<janus::StoreWrite> writes;
    std::string expected;
    for (std::int64_t i = 100; i < 300; ++i) {
        std::string const key = std::to_string(i);
        writes.push_back(next_write(*store, key, columns_with(key, {{balance, i}})));
        writes.back().erase = i % 10 == 0;
        expected += writes.back().erase ? "" : key + ' ';
    }
    for (std::size_t i = 1; i < writes.size(); ++i) {
        store->commit(writes[i], [](janus::CommitResult const&) {});
    }
    put(*store, writes[0]);
    store_calls::result_of<janus::ListResult>(*store, &Store::flush);
    CHECK(keys_from(*store, all_by(balance)) == expected);
}

TEMPLATE_TEST_CASE("a query is not ready while a row lacks its column", "[store][query]",
                   MemoryProvider, ModelProvider, DURABLE_PROVIDERS)
{
    TestType provider;
    auto const store = provider.open();
    auto const is_ready = [&](Column column) {
        return try_request(*store, all_by(column)).refusal != ViewResult::Refusal::not_ready;
    };
    auto const fill = [&](std::string const& key, std::uint64_t etag, std::uint64_t write_id) {
        keys_from(
            *store,
            {accounts, FillColumns{{{key, etag, write_id, columns_with(key, {{serial, etag}})}}}});
    };
    std::string const long_key = "c" + noise(3'000, 1);
    put(*store, "a", {{serial, std::uint64_t{0}}});
    put(*store, next_write(*store, "b", columns_with("b", {}, old_accounts)));
    for (int pass = 0; pass < 2; ++pass) { // without the indexes, and with them
        CHECK(is_ready(balance));
        CHECK_FALSE(is_ready(serial));
        update_schema(*store);
    }
    put(*store, long_key, {});
    put(*store, next_write(*store, long_key, {})); // as a program without queries writes
    CHECK_FALSE(is_ready(balance));
    CHECK(keys_from(*store, {accounts, FindIncomplete{{}, 1}}) == "b ");
    CHECK(keys_from(*store, {accounts, FindIncomplete{"b", 5}}) == long_key + ' ');
    CHECK(keys_from(*store, {accounts, FindIncomplete{long_key, 5}}) == "");
    constexpr janus::GrainView other{"Other", "", 1, account_columns, account_indexes};
    ViewRequest const backlogs{other, FindBacklogs{{other, accounts}}};
    CHECK(keys_from(*store, backlogs) == "bank.Account ");

    fill("b", 1, 77);
    fill(long_key, 1, 77); // the row has been written since
    fill(long_key, 2, 78); // the same etag on another timeline
    CHECK_FALSE(is_ready(serial));
    fill(long_key, 2, 77);
    CHECK(keys_from(*store, all_by(serial)) == "a b " + long_key + ' ');
    CHECK(keys_from(*store, {accounts, FindIncomplete{{}, 5}}) == "");
    CHECK(keys_from(*store, backlogs) == "");
    CHECK(store_calls::load(*store, row_key("b")).row.etag == 1);
}

TEST_CASE("stale columns are found, and those that await backfill are not", "[query]")
{
    std::string const long_text(300, 'x');
    ColumnValues values(account_columns.size());
    values[owner] = std::string("a");
    values[city] = long_text;
    values[ratio] = Limits<double>::infinity();
    janus::StoreColumns const stored = encode_columns(accounts, values);
    CHECK(find_stale_columns(accounts, values, stored).empty());
    values[city] = long_text + 'y';
    values[visits] = std::int64_t{1};
    CHECK(find_stale_columns(accounts, values, stored) ==
          std::vector<std::string_view>{"city", "visits"});
    CHECK(find_stale_columns(accounts, values, {}).empty());
    for (std::size_t size = 0; size < stored.indexed.size(); ++size) { // damaged JSON
        CHECK_NOTHROW(find_stale_columns(accounts, values, {stored.indexed.substr(0, size)}));
    }
    std::string const half = stored.indexed.substr(0, stored.indexed.size() / 2);
    CHECK(!find_stale_columns(accounts, values, {half}).empty()); // it claims to be complete
}

TEST_CASE("no index makes a database parse a decimal number", "[query]")
{
    // SQLite 3.45 rounds this number differently from other versions.
    for (double const real : {88.6764444228616, -88.6764444228616}) {
        janus::StoreColumns const stored = columns_with("a", {{ratio, real}});
        CHECK(stored.indexed.find('.') == std::string::npos);
        CHECK(decode_columns(accounts, {stored.indexed})[ratio] == ColumnValue(real));
    }
}

} // namespace sample_view
