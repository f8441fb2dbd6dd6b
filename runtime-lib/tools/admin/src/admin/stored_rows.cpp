#include "admin/stored_rows.hpp"

#include "activation/grain_host.hpp"
#include "activation/limited_reads.hpp"
#include "admin/api_error.hpp"
#include "commit/stored_state.hpp"
#include "delivery/row_posts.hpp"
#include "task/completion.hpp"

namespace janus::detail {

namespace {

constexpr Duration admin_store_timeout = seconds(5);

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

} // namespace

StoredPosts FoundRow::posts() const
{
    return row.has_state && !is_damaged ? decode_posts(row.bytes).unwrap_or(StoredPosts())
                                        : StoredPosts();
}

Task<std::vector<StoreKey>> list_stored_keys(GrainHost& host, StoreKey from, std::size_t limit)
{
    Completion<ListResult> const listed;
    LimitedReads(host).list(std::move(from), limit, listed.callback());
    return await_listed_keys(listed);
}

Task<std::vector<StoreKey>> list_due_keys(GrainHost& host, Timestamp until, std::size_t limit)
{
    Completion<ListResult> const listed;
    LimitedReads(host).due(1, until.millis(), limit, listed.callback());
    return await_listed_keys(listed);
}

Task<std::vector<FoundRow>> read_stored_rows(GrainHost& host, std::vector<StoreKey> keys)
{
    std::vector<Completion<LoadResult>> const reads(keys.size());
    for (std::size_t i = 0; i < keys.size(); ++i) {
        LimitedReads(host).read(keys[i], reads[i].callback());
    }
    Deadline const deadline = deadline_in(admin_store_timeout.millis());
    std::vector<FoundRow> rows;
    for (std::size_t i = 0; i < keys.size(); ++i) {
        auto waiting = reads[i].wait(deadline);
        if (bool const is_done = co_await waiting; !is_done) {
            throw store_is_unavailable();
        }
        LoadResult& result = reads[i].result();
        if (result.status != StoreStatus::done && !result.failure.is_row_specific) {
            throw store_is_unavailable();
        }
        bool const is_damaged =
            result.status != StoreStatus::done || !StoredState().load(result.row);
        rows.push_back({std::move(keys[i]), std::move(result.row), is_damaged});
    }
    co_return rows;
}

} // namespace janus::detail
