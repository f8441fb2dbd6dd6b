#include "admin/stored_rows.hpp"

#include <janus/codec.hpp>

#include "admin/api_error.hpp"
#include "admin/pending.hpp"
#include "grain/grain_host.hpp"
#include "grain/stored_state.hpp"

namespace janus::detail {

namespace {

constexpr Duration admin_store_timeout = seconds(5);

// The store's own message is in the log, and may name its address.
ApiError store_is_unavailable()
{
    return {ApiError::unavailable, "the store cannot be read at the moment; see the node's log"};
}

} // namespace

StoredPosts FoundRow::posts() const
{
    Option<StoredPosts> found;
    StateReader reader(std::string_view(row.bytes), Unknown::skip);
    if (row.has_state && !is_damaged) {
        reader.read_field(StoredPosts::tag, found);
    }
    return reader.failed() ? StoredPosts() : found.unwrap_or(StoredPosts());
}

Task<std::vector<StoreKey>> list_stored_keys(GrainHost& host, StoreKey from, std::size_t limit)
{
    Pending<ListResult> const pending;
    host.store().list(std::move(from), limit,
                      [pending](ListResult result) { pending.add(std::move(result)); });
    auto waiting = pending.wait(admin_store_timeout);
    std::vector<ListResult> results = co_await waiting;
    if (results.empty() || results.front().status != StoreStatus::done) {
        throw store_is_unavailable();
    }
    co_return std::move(results.front().keys);
}

Task<std::vector<FoundRow>> read_stored_rows(GrainHost& host, std::vector<StoreKey> keys)
{
    using Loaded = std::pair<StoreKey, LoadResult>;
    Pending<Loaded> const pending(keys.size());
    for (StoreKey const& key : keys) {
        host.store().read(
            key, [pending, key](LoadResult result) { pending.add({key, std::move(result)}); });
    }
    auto waiting = pending.wait(admin_store_timeout);
    std::vector<Loaded> results = co_await waiting;
    std::vector<FoundRow> rows;
    for (auto& [key, result] : results) {
        if (result.status == StoreStatus::done || result.failure.is_row_specific) {
            bool const is_damaged = result.status != StoreStatus::done ||
                                    (result.row.has_state && !StoredState().load(result.row));
            rows.push_back({std::move(key), std::move(result.row), is_damaged});
        }
    }
    if (rows.size() != keys.size()) {
        throw store_is_unavailable();
    }
    co_return rows;
}

} // namespace janus::detail
