// Lists the keys of a grain type by reading only the store.

#include <janus/grain.hpp>

#include <optional>
#include <set>

#include <fmt/format.h>

#include "activation/grain_host.hpp"
#include "activation/rows/row_visibility.hpp"
#include "activation/types/type_names.hpp"
#include "message/node_directory.hpp"
#include "message/runtime.hpp"
#include "store/retired_row.hpp"
#include "store/store_call.hpp"

namespace janus::detail {

namespace {

// Returns the smallest key from `key` on that may have the prefix. Strings are encoded with their
// length first, so the matching keys form one range for each length. The scan skips the gaps
// between these ranges (a skip scan).
std::string next_candidate(std::string const& key, std::string_view prefix)
{
    if (prefix.empty()) {
        return key;
    }
    ByteCursor cursor(key);
    cursor.varint(); // the key and the length of the tuple
    cursor.varint();
    bool const is_text = (cursor.varint() & 7) == static_cast<unsigned>(WireKind::bytes);
    std::string_view const text = cursor.counted();
    if (!is_text || cursor.failed()) {
        return key + '\0';
    }
    if (text.starts_with(prefix)) {
        return key;
    }
    std::string head(key.data(), text.data());
    if (text.size() >= prefix.size() && text < prefix) {
        return head += prefix;
    }
    head.back() = static_cast<char>(head.back() + 1); // the last byte of a varint is below 128
    return head;
}

struct KeyQuery {
    Store& store;
    GrainType const* type; // null if the program lacks it
    std::vector<std::string> names;
    std::string prefix;
    std::string after;
    std::size_t limit;
    bool (*fits)(std::string_view);

    std::set<std::string> keys = {};
    std::optional<StoreFailure> failure = {};
};

// Returns true if the grain has a row under a newer name, which alone decides whether it is listed.
Task<bool> is_superseded(KeyQuery& query, std::size_t name, std::string key)
{
    for (std::size_t later = 0; later < name && !query.keys.contains(key); ++later) {
        auto reading = call_store<LoadResult>(
            [&](auto done) { query.store.read({query.names[later], key}, done); });
        LoadResult const found = co_await reading;
        if (found.status != StoreStatus::done) {
            query.failure = found.failure;
        }
        if (query.failure || is_in_effect(found.row)) {
            co_return true;
        }
    }
    co_return false;
}

// Yields for each row of the page whether it holds a grain that exists.
Task<std::vector<bool>> find_existing(KeyQuery& query, ListResult const& page, std::size_t name)
{
    std::vector<bool> exists(page.keys.size(), true);
    if (query.type != nullptr) {
        std::vector<TimedRow> rows;
        for (std::size_t at = 0; at < page.times.size() && page.keys[at].type == query.names[name];
             ++at) {
            rows.push_back({page.keys[at], page.times[at]});
        }
        auto checking = check_visibility(query.store, *query.type, std::move(rows));
        RowVisibility const checked = co_await checking;
        std::copy(checked.is_visible.begin(), checked.is_visible.end(), exists.begin());
        query.failure = checked.failure;
    }
    for (std::size_t at = 0; at < exists.size(); ++at) {
        exists[at] = exists[at] && page.revisions[at] != no_fields_revision;
    }
    co_return exists;
}

// Merges the keys stored under one name into the result, which keeps the `limit` smallest keys.
Task<> add_keys(KeyQuery& query, std::size_t name)
{
    constexpr std::size_t page = 128;
    StoreKey from{query.names[name], query.after + '\0'};
    for (bool has_more = true; has_more && !query.failure;) {
        auto listing =
            call_store<ListResult>([&](auto done) { query.store.list(from, page, done); });
        ListResult const found = co_await listing;
        auto finding = find_existing(query, found, name);
        std::vector<bool> const exists = co_await finding;
        if (found.status != StoreStatus::done) {
            query.failure = found.failure;
        }
        for (std::size_t at = 0; at < found.keys.size(); ++at) {
            StoreKey const& one = found.keys[at];
            bool const is_full = query.keys.size() == query.limit;
            if (one.type != from.type || query.failure ||
                (is_full && one.key > *query.keys.rbegin())) {
                co_return;
            }
            from.key = next_candidate(one.key, query.prefix);
            if (from.key != one.key) {
                continue;
            }
            from.key += '\0';
            if (!exists[at]) {
                continue;
            }
            auto asking = is_superseded(query, name, one.key);
            bool const is_gone = co_await asking;
            if (!is_gone && query.fits(one.key) && query.keys.insert(one.key).second && is_full) {
                query.keys.erase(std::prev(query.keys.end()));
            }
        }
        has_more = found.keys.size() == page;
    }
}

} // namespace

Task<Result<List<Bytes>>> stored_keys(String type, String prefix, std::string after,
                                      std::int64_t limit, bool (*fits)(std::string_view))
{
    GrainHost& host = host_of(current_runtime());
    if (is_client(host.runtime())) {
        host.report_once(LogLevel::error,
                         fmt::format("a client cannot list the grains of the type {}, because it "
                                     "has no access to the store; ask a grain to do it",
                                     shown_name(type.view())));
        co_return AskError{AskError::Failed{String("NotOnClient")}};
    }
    if (!host.renames().is_fresh(host.store())) {
        auto refreshing =
            call_store<ListResult>([&](auto done) { host.renames().refresh(host.store(), done); });
        ListResult const refreshed = co_await refreshing;
        if (refreshed.status != StoreStatus::done) {
            host.outage().report_permanent(type.to_std() + ".all", refreshed.failure);
            co_return AskError{AskError::StorageFailed{false}};
        }
    }
    GrainType const* const known = type_known_as(host, type.view());
    bool const is_present_name = known != nullptr && known->name == type.view();
    KeyQuery query{host.store(),
                   known,
                   is_present_name ? stored_names_of(host, known->name)
                                   : std::vector(1, type.to_std()),
                   prefix.to_std(),
                   std::move(after),
                   static_cast<std::size_t>(limit),
                   fits};
    // The present name is read last, so that a grain whose row moves there meanwhile is not missed.
    auto const present =
        static_cast<std::size_t>(std::ranges::find(query.names, type.view()) - query.names.begin());
    for (std::size_t step = 1; step <= query.names.size() && limit > 0; ++step) {
        auto adding = add_keys(query, (present + step) % query.names.size());
        co_await adding;
    }
    if (query.failure) {
        host.outage().report_permanent(type.to_std() + ".all", *query.failure);
        co_return AskError{AskError::StorageFailed{false}};
    }
    List<Bytes> keys;
    for (std::string const& key : query.keys) {
        keys.push(Bytes(key));
    }
    co_return keys;
}

} // namespace janus::detail
