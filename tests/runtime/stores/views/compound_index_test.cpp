// The conformance suite for the compound indexes, the counts and the unique indexes of every store.

#include <catch2.hpp>

#include <set>

#include "../providers.hpp"
#include "sample_view.hpp"

namespace sample_view {

namespace {

using namespace std::string_literals;
using Refusal = ViewResult::Refusal;

janus::StoreWrite pair_write(Store& store, std::string const& key, ColumnValue const& place,
                             ColumnValue const& amount)
{
    return next_write(store, key, columns_with(key, {{city, place}, {balance, amount}}, compound));
}

// Returns the keys of all pages, which have one row each.
std::string keys_one_by_one(Store& store, janus::GrainView const& view, SelectPage page)
{
    IndexFields const fields = fields_of(view, view.indexes[page.index]);
    page.limit = 1;
    for (std::string keys;;) {
        ViewResult const result = try_request(store, {view, page});
        INFO(result.failure.text);
        REQUIRE(result.status == StoreStatus::done);
        if (result.rows.empty()) {
            return keys;
        }
        keys += result.rows[0].key + ' ';
        page.after = {read_index(fields, result.rows[0].columns).value().back(),
                      result.rows[0].key};
        REQUIRE(keys.size() < 100'000);
    }
}

std::int64_t count_of(Store& store, SelectPage page)
{
    page.purpose = SelectPage::Purpose::count;
    ViewResult const result = try_request(store, {compound, page});
    INFO(result.failure.text);
    REQUIRE(result.status == StoreStatus::done);
    return result.count;
}

} // namespace

TEMPLATE_TEST_CASE("a compound index selects, orders, pages and counts", "[store][query]",
                   MemoryProvider, ModelProvider, DURABLE_PROVIDERS)
{
    TestType provider;
    auto const store = provider.open();
    update_schema(*store, compound);
    auto const add = [&](std::string const& key, ColumnValue const& place,
                         ColumnValue const& time) {
        put(*store, next_write(*store, key,
                               columns_with(key,
                                            {{city, place},
                                             {since, time},
                                             {balance, time},
                                             {ratio, -0.1},
                                             {serial, UINT64_MAX},
                                             {is_open, true}},
                                            compound)));
    };
    add("a", "Oslo"s, std::int64_t{30});
    add("b", "Oslo"s, std::int64_t{10});
    add("c", "Rome"s, std::int64_t{20});
    add("d", "Oslo"s, std::int64_t{10});
    add("e", "Oslo"s, {});
    add("f", {}, std::int64_t{10});
    auto const check = [&](SelectPage page, std::string keys) {
        CAPTURE(keys);
        CHECK(keys_one_by_one(*store, compound, page) == keys);
        CHECK(count_of(*store, page) == std::ssize(keys) / 2);
        page.descending = true;
        std::reverse(keys.begin(), keys.end() - (keys.empty() ? 0 : 1));
        CHECK(keys_one_by_one(*store, compound, page) == keys);
    };
    check({.index = city_and_since, .leading = {"Oslo"s}}, "b d a ");
    check({.index = city_and_since, .from = std::int64_t{11}, .leading = {"Oslo"s}}, "a ");
    check({.index = city_and_since, .equals = std::int64_t{10}, .leading = {"Oslo"s}}, "b d ");
    check({.index = city_and_since, .equals = ColumnValue(), .leading = {"Oslo"s}}, "e ");
    check({.index = city_and_since, .leading = {ColumnValue()}}, "f ");
    check({.index = city_and_since, .leading = {"Lima"s}}, "");
    check({.index = owner_and_balance, .leading = {"c"s}}, "c ");
    check({.index = four_fields, .leading = {std::int64_t{10}, -0.1, UINT64_MAX}}, "b d f ");

    // This row has the first field of one index, but not the second.
    put(*store, next_write(*store, "old", columns_with("old", {{city, "Lima"s}}, old_accounts)));
    SelectPage page{.index = city_and_since, .limit = 5, .leading = {"Oslo"s}};
    CHECK(try_request(*store, {compound, page}).refusal == Refusal::not_ready);
    page.index = unique_pair;
    CHECK(keys_from(*store, {compound, page}) == "b d a ");
}

TEMPLATE_TEST_CASE("a compound index takes the longest texts beside the longest key",
                   "[store][query]", SqliteProvider, PostgresqlServer)
{
    static constexpr janus::ViewColumn columns[]{{"id", ColumnType::text, ColumnRole::key},
                                                 {"a", ColumnType::text, ColumnRole::field},
                                                 {"b", ColumnType::text, ColumnRole::field},
                                                 {"c", ColumnType::text, ColumnRole::field}};
    static constexpr janus::ViewIndex indexes[]{{.fields = {"a", "id", "b", "c"}}};
    static constexpr janus::GrainView view{accounts.type, "texts", 1, columns, indexes};
    TestType provider;
    auto const store = provider.open();
    update_schema(*store, view);
    ColumnValues const values{noise(max_indexed_key_text, 1), noise(300, 2), noise(300, 3),
                              noise(300, 4)};
    for (char const last : {'x', 'y', 'z'}) {
        put(*store, next_write(*store, noise(2'000, 5) + last, encode_columns(view, values)));
    }
    SelectPage const page{
        .leading = {as_indexed(values[1]), as_indexed(values[0]), as_indexed(values[2])}};
    CHECK(keys_one_by_one(*store, view, page).size() == 3 * 2'002);
}

TEMPLATE_TEST_CASE("a unique index is built only over complete rows without duplicates",
                   "[store][query]", MemoryProvider, SqliteProvider, PostgresqlServer)
{
    TestType provider;
    auto const store = provider.open();
    update_schema(*store, compound);
    ColumnValue const one = std::int64_t{1};
    ViewRequest const build{compound, BuildUniqueIndex{unique_pair}};
    ViewRequest const check = check_of_pair("Oslo"s, one);
    put(*store, next_write(*store, "ann", {}));
    CHECK(try_request(*store, build).refusal == Refusal::not_ready);

    for (char const* const key : {"ann", "bob"}) {
        put(*store, pair_write(*store, key, "Oslo"s, one));
        put(*store, pair_write(*store, key + " has null"s, "Oslo"s, {}));
    }
    put(*store, pair_write(*store, "cy", "Rome"s, one));
    ViewResult const refused = try_request(*store, build);
    CHECK(refused.refusal == Refusal::duplicate);
    REQUIRE(refused.rows.size() == 2);
    CHECK(std::set{refused.rows[0].key, refused.rows[1].key} == std::set{"ann"s, "bob"s});
    CHECK(try_request(*store, check).refusal == Refusal::not_ready);

    put(*store, pair_write(*store, "bob", {}, one));
    keys_from(*store, build);
    CHECK(keys_from(*store, check) == "ann ");
}

TEMPLATE_TEST_CASE("a unique index refuses duplicates until another version drops it",
                   "[store][query]", MemoryProvider, SqliteProvider, PostgresqlServer)
{
    TestType provider;
    auto const store = provider.open();
    update_schema(*store, compound);
    keys_from(*store, {compound, BuildUniqueIndex{unique_pair}});
    ColumnValue const one = std::int64_t{1};
    auto const status_of = [&](std::string const& key, char const* place) {
        return store_calls::commit(*store, pair_write(*store, key, std::string(place), one)).status;
    };
    CHECK(status_of("ann", "Oslo") == StoreStatus::done);
    CHECK(status_of("ann", "Oslo") == StoreStatus::done);
    CHECK(status_of("bob", "Oslo") == StoreStatus::duplicate); // as a first write
    CHECK(status_of("bob", "Rome") == StoreStatus::done);
    CHECK(status_of("bob", "Oslo") == StoreStatus::duplicate);
    for (char const* const place : {"Oslo", "Lima"}) { // taken by another row, and by the host
        janus::StoreWrite group = pair_write(*store, "cy", "Lima"s, one);
        group.guests = std::make_shared<std::vector<janus::GuestWrite>>();
        group.guests->push_back(
            {pair_write(*store, "di", std::string(place), one), store->owner()});
        CHECK(store_calls::commit(*store, group).status == StoreStatus::duplicate);
    }

    janus::StoreWrite const by_tool = next_write(*store, "eve", {});
    put(*store, by_tool);
    FillColumns const fill{{{"eve", by_tool.expect_etag + 1, by_tool.write_id,
                             columns_with("eve", {{city, "Oslo"s}, {balance, one}}, compound)}}};
    CHECK(try_request(*store, {compound, fill}).refusal == Refusal::duplicate);

    janus::StoreWrite erasure = pair_write(*store, "ann", "Oslo"s, one);
    erasure.erase = true;
    put(*store, erasure);
    CHECK(status_of("eve", "Oslo") == StoreStatus::done);

    update_schema(*store, compound);
    keys_from(*store, {old_accounts, UpdateSchema{.only_adds = true}});
    keys_from(*store, {old_accounts, UpdateSchema{.keeps_unique_indexes = true}});
    CHECK(status_of("ann", "Oslo") == StoreStatus::duplicate);
    update_schema(*store, old_accounts);
    CHECK(status_of("ann", "Oslo") == StoreStatus::done);
}

} // namespace sample_view
