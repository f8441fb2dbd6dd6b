#pragma once
// A view with a column of each type, and blocking calls that use it in a store.

#include <array>
#include <random>

#include "../store_calls.hpp"
#include "store/view/columns.hpp"
#include "store/view/view_request.hpp"

namespace sample_view {

using janus::ColumnRole;
using janus::ColumnType;
using janus::Store;
using janus::StoreStatus;
using namespace janus::detail;

enum Column : std::size_t { owner, city, balance, serial, ratio, is_open, since, visits };
inline constexpr std::array<janus::ViewColumn, 8> account_columns{
    {{"owner", ColumnType::text, ColumnRole::key},
     {"city", ColumnType::text, ColumnRole::field},
     {"balance", ColumnType::integer, ColumnRole::field},
     {"serial", ColumnType::u64, ColumnRole::field},
     {"ratio", ColumnType::real, ColumnRole::field},
     {"open", ColumnType::boolean, ColumnRole::field},
     {"since", ColumnType::timestamp, ColumnRole::field},
     {"visits", ColumnType::integer, ColumnRole::field}}};
inline constexpr janus::ViewIndex account_indexes[]{{{"city"}},  {{"balance"}}, {{"serial"}},
                                                    {{"ratio"}}, {{"open"}},    {{"since"}}};
constexpr std::size_t index_by(Column column)
{
    return column - city;
}
inline constexpr janus::GrainView accounts{"bank.Account", "accounts", 1, account_columns,
                                           account_indexes};
// An earlier version, which exposes only the city and the balance.
inline constexpr janus::GrainView old_accounts{
    "bank.Account", "accounts", 1, {account_columns.data(), 3}, {account_indexes, 2}};

// A version with compound indexes, one of which begins with a part of the key.
enum CompoundIndex : std::size_t { city_and_since, owner_and_balance, four_fields, unique_pair };
inline constexpr janus::ViewIndex compound_indexes[]{
    {.fields = {"city", "since"}},
    {.fields = {"owner", "balance"}},
    {.fields = {"since", "ratio", "serial", "open"}},
    {.fields = {"city", "balance"}, .is_unique = true}};
inline constexpr janus::GrainView compound{accounts.type, accounts.name, 1, account_columns,
                                           compound_indexes};

// Returns `size` bytes that no database can compress.
inline std::string noise(std::size_t size, std::uint32_t seed)
{
    std::minstd_rand random(seed);
    std::string text;
    while (text.size() < size) {
        text += static_cast<char>('#' + random() % 90);
    }
    return text;
}

inline janus::StoreKey row_key(std::string const& key)
{
    return {std::string(accounts.type), key};
}

// Returns the columns of a row in which the other fields are null.
inline janus::StoreColumns columns_with(std::string const& key,
                                        std::vector<std::pair<Column, ColumnValue>> const& fields,
                                        janus::GrainView const& view = accounts)
{
    ColumnValues values(view.columns.size());
    values[owner] = key;
    for (auto const& [column, value] : fields) {
        values[column] = value;
    }
    return encode_columns(view, values);
}

// Claims the row, and returns its next write.
inline janus::StoreWrite next_write(Store& store, std::string const& key,
                                    janus::StoreColumns columns)
{
    janus::StoreRow const row = store_calls::load(store, row_key(key)).row;
    janus::StoreWrite write = store_calls::write_of(row_key(key), row.etag, row.epoch, "state");
    write.columns = std::move(columns);
    return write;
}

inline void put(Store& store, janus::StoreWrite const& write)
{
    janus::CommitResult const result = store_calls::commit(store, write);
    INFO(result.failure.text);
    REQUIRE(result.status == StoreStatus::done);
}

inline void put(Store& store, std::string const& key,
                std::vector<std::pair<Column, ColumnValue>> const& fields)
{
    put(store, next_write(store, key, columns_with(key, fields)));
}

inline std::future<ViewResult> start_request(Store& store, ViewRequest const& request)
{
    auto const promise = std::make_shared<std::promise<ViewResult>>();
    store.features().views->use_view(
        request, [promise](ViewResult result) { promise->set_value(std::move(result)); });
    return promise->get_future();
}

inline ViewResult try_request(Store& store, ViewRequest const& request)
{
    return store_calls::wait_for(start_request(store, request));
}

// Runs a request that must succeed, and returns the keys of its rows, each followed by a space.
inline std::string keys_from(Store& store, ViewRequest const& request)
{
    ViewResult const result = try_request(store, request);
    INFO(result.failure.text);
    REQUIRE(result.status == StoreStatus::done);
    std::string keys;
    for (ViewResult::Row const& row : result.rows) {
        keys += row.key + ' ';
    }
    return keys;
}

inline void update_schema(Store& store, janus::GrainView const& view = accounts)
{
    keys_from(store, {view, UpdateSchema{}});
}

inline ViewRequest check_of_pair(ColumnValue const& place, ColumnValue const& amount)
{
    return {compound, SelectPage{.index = unique_pair,
                                 .equals = amount,
                                 .limit = 1,
                                 .leading = {place},
                                 .purpose = SelectPage::Purpose::unique_check}};
}

inline ViewRequest all_by(Column column)
{
    return {accounts, SelectPage{.index = index_by(column), .limit = 1'000}};
}

} // namespace sample_view
