// Lists the keys of a grain type by reading only the store.

#include <janus/grain.hpp>

#include <optional>

#include <fmt/format.h>

#include "activation/grain_host.hpp"
#include "activation/limited_reads.hpp"
#include "activation/rows/query_error.hpp"
#include "activation/rows/row_visibility.hpp"
#include "message/node_directory.hpp"
#include "message/observation/request_trace.hpp"
#include "message/runtime.hpp"
#include "store/grain_thresholds.hpp"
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
    LimitedReads store;
    GrainType const* type; // null if the program lacks it
    std::string name;
    std::string prefix;
    std::string after;
    std::int64_t limit;
    bool (*fits)(std::string_view);

    List<Bytes> keys = {};
    std::optional<StoreFailure> failure = {};
};

// Yields for each row of the page whether it holds a grain that exists.
Task<std::vector<bool>> find_existing(KeyQuery& query, ListResult const& page)
{
    std::vector<bool> exists(page.keys.size(), true);
    if (query.type != nullptr) {
        std::vector<TimedRow> rows;
        for (std::size_t at = 0; at < page.times.size() && page.keys[at].type == query.name; ++at) {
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

// Adds keys to the result until it has `limit` of them, or the type has no more.
Task<> add_keys(KeyQuery& query)
{
    std::size_t const page = GrainThresholds::listing_page_size();
    StoreKey from{query.name, query.after + '\0'};
    for (bool has_more = query.limit > 0; has_more && !query.failure;) {
        auto listing =
            call_store<ListResult>([&](auto done) { query.store.list(from, page, done); });
        ListResult const found = co_await listing;
        auto finding = find_existing(query, found);
        std::vector<bool> const exists = co_await finding;
        if (found.status != StoreStatus::done) {
            query.failure = found.failure;
        }
        for (std::size_t at = 0; at < found.keys.size(); ++at) {
            StoreKey const& one = found.keys[at];
            if (one.type != from.type || query.failure || query.keys.len() == query.limit) {
                co_return;
            }
            from.key = next_candidate(one.key, query.prefix);
            if (from.key != one.key) {
                continue;
            }
            from.key += '\0';
            if (exists[at] && query.fits(one.key)) {
                query.keys.push(Bytes(one.key));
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
        co_return to_ask_error(query_error("NotOnClient"));
    }
    KeyQuery query{LimitedReads(host),
                   find_grain_type(host, type.view()),
                   type.to_std(),
                   prefix.to_std(),
                   std::move(after),
                   limit,
                   fits};
    Span span = begin_wait_span(SpanKind::client);
    if (span) {
        span.set_name(fmt::format("query {}.all", shown_name(type.view())));
    }
    auto adding = add_keys(query);
    co_await adding;
    span.set("db.response.returned_rows", query.keys.len());
    end_wait_span(span, query.failure ? "StorageFailed" : "");
    if (query.failure) {
        host.outage().report_permanent(type.to_std() + ".all", *query.failure);
        co_return AskError{AskError::StorageFailed{false}};
    }
    co_return std::move(query.keys);
}

} // namespace janus::detail
