// LimitedReads comes first in this file, because the search for one grain, the check of visibility
// and the listing of keys all read through it.

#include "activation/row_reading.hpp"

#include <atomic>
#include <memory>
#include <utility>

#include <fmt/format.h>

#include <janus/codec.hpp>
#include <janus/detail/wire/error_codec.hpp>
#include <janus/grain.hpp>

#include "activation/part_kind.hpp"
#include "commit/expiry.hpp"
#include "commit/grain_context.hpp"
#include "message/node_directory.hpp"
#include "message/observation/request_trace.hpp"
#include "message/runtime.hpp"
#include "store/grain_thresholds.hpp"
#include "store/hashes.hpp"
#include "store/runtime_rows.hpp"
#include "store/store_call.hpp"

namespace janus::detail {

// -- LimitedReads

namespace {

// Counts the request as open. At the limit, it reports a failure to `done` and returns false.
template <class Result>
bool admit_request(RequestLimit& open, std::size_t limit, std::function<void(Result)>& done)
{
    if (open.try_add(done, limit)) {
        return true;
    }
    Result refusal;
    refusal.failure.text = "too many reads are waiting for the store. Check whether it is "
                           "overloaded, or whether a table is locked.";
    done(std::move(refusal));
    return false;
}

bool admit_read(StoreGates& gates, StoreKey const& key, Store::Loaded& done)
{
    StoreGate& gate = gates[shard_of_row(key, gates.shard_count())];
    return admit_request(gate.reads(), gate.max_waiting(), done);
}

} // namespace

LimitedReads::LimitedReads(GrainHost& host) : gates_(host.store_gates()), store_(host.store()) {}

void LimitedReads::read(StoreRead request, Store::Loaded done) const
{
    if (admit_read(gates_, request.key, done)) {
        store_.read(std::move(request), std::move(done));
    }
}

void LimitedReads::locate(StoreRead request, Store::Loaded done) const
{
    if (admit_read(gates_, request.key, done)) {
        store_.locate(std::move(request), std::move(done));
    }
}

void LimitedReads::list(StoreKey from, std::size_t limit, Store::Listed done) const
{
    if (admit_request(gates_.listings(), StoreGate::max_waiting_grains, done)) {
        store_.list(std::move(from), limit, std::move(done));
    }
}

void LimitedReads::due(std::int64_t from, std::int64_t until, std::size_t limit,
                       Store::Listed done) const
{
    if (admit_request(gates_.listings(), StoreGate::max_waiting_grains, done)) {
        store_.due(from, until, limit, std::move(done));
    }
}

std::size_t LimitedReads::max_row_bytes(std::size_t rows) const
{
    return rows > 1 ? gates_.read_budget() / rows : StoreRead::unlimited;
}

// -- Large rows

PageReader::PageReader(LimitedReads store, std::vector<StoreKey> keys)
    : store_(store), keys_(std::move(keys)), reads_(keys_.size())
{
    for (std::size_t i = 0; i < keys_.size(); ++i) {
        store_.read({keys_[i], store_.max_row_bytes(keys_.size())}, reads_[i].callback());
    }
}

Task<LoadResult> PageReader::next(Deadline deadline, WaitsFor wait)
{
    std::size_t const i = position_++;
    Completion<LoadResult>& reading = reads_.at(i);
    auto waiting = reading.wait(deadline, wait);
    bool is_done = co_await waiting;
    if (is_done && reading.result().row.omitted_bytes != 0) {
        reading = Completion<LoadResult>();
        store_.read(keys_[i], reading.callback());
        auto rereading = reading.wait(deadline, wait);
        is_done = co_await rereading;
    }
    co_return is_done ? std::move(reading.result()) : LoadResult{};
}

PolledTask<LoadResult> reread_large_row(GrainHost& host, StoreKey key, std::size_t size,
                                        std::function<void()> notify)
{
    Completion<LoadResult> reading(std::move(notify));
    Store::Loaded done = reading.callback();
    if (StoreGates& gates = host.store_gates();
        !gates.large_reads().try_add(done, gates.read_budget(), size)) {
        co_return LoadResult{};
    }
    host.store().read(std::move(key), std::move(done));
    LoadResult found = co_await reading;
    co_return found;
}

// -- Whether a grain exists

namespace {

// A row without a state counts too, because its owner may have the grain in memory.
GrainPresence presence_in(LoadResult const& found)
{
    // A row that the store has lost has a checksum, but no state.
    if (found.failure.is_row_specific || found.row.checksum != 0) {
        return GrainPresence::possible; // the activation reports the damage
    }
    StoreRow const& row = found.row;
    return found.status != StoreStatus::done                  ? GrainPresence::unknown
           : row.has_state || row.etag != 0 || row.owner != 0 ? GrainPresence::possible
                                                              : GrainPresence::absent;
}

} // namespace

bool is_grain_in_memory(GrainHost& host, GrainType const& type, std::string_view key)
{
    return host.inspect(type, key, [](NameRecord const* name) {
        return name != nullptr && !std::holds_alternative<std::monostate>(name->state);
    });
}

void find_presence(GrainHost& host, GrainType const& type, std::string key, PresenceFound done)
{
    if (is_grain_in_memory(host, type, key)) {
        return done(GrainPresence::possible);
    }
    if (RemotePresence* const remote = host.runtime().find<RemotePresence>()) {
        return remote->find_presence(type, std::move(key), std::move(done));
    }
    if (type.persist == Persist::never && host.routes == nullptr) {
        return done(GrainPresence::absent);
    }
    std::optional<LimitedReads> store;
    try {
        store.emplace(host);
    } catch (StoreError const&) {
        return done(GrainPresence::possible); // the activation reports why the store cannot open
    }
    StoreKey own_row{std::string(type.name), std::move(key)};
    if (!type.has_session || host.routes == nullptr) {
        return store->locate({std::move(own_row), 0},
                             [done](LoadResult found) { done(presence_in(found)); });
    }
    // A session has a row of its own, which outlives a grain's row that was never written.
    struct Search {
        GrainPresence of_grain = GrainPresence::unknown;
        GrainPresence of_session = GrainPresence::unknown;
        std::atomic<int> open_requests{2};
    };
    auto const search = std::make_shared<Search>();
    auto const locate = [&](StoreKey row, GrainPresence& result) {
        store->locate({std::move(row), 0}, [search, &result, done](LoadResult found) {
            result = presence_in(found);
            if (--search->open_requests == 0) {
                bool const is_decided = search->of_grain == GrainPresence::possible ||
                                        search->of_session == GrainPresence::absent;
                done(is_decided ? search->of_grain : search->of_session);
            }
        });
    };
    locate({std::string(session_row_type), own_row.type + ' ' + own_row.key}, search->of_session);
    locate(std::move(own_row), search->of_grain);
}

// -- Which rows may be shown

namespace {

// No activation erases a row that it cannot read.
bool has_work_or_damage(StoreRow& row)
{
    if (!StoredState().load(row)) {
        return true;
    }
    GrainState state;
    StateReader reader(std::string_view(row.bytes), Unknown::skip);
    read_hidden_fields(reader, state);
    return reader.failed() || state.has_pending_work();
}

} // namespace

Task<RowVisibility> check_visibility(LimitedReads store, GrainType const& type,
                                     std::vector<TimedRow> rows)
{
    RowTime const now(wall_milliseconds(current_cell()));
    RowVisibility result;
    std::vector<std::size_t> undecided;
    std::vector<StoreKey> keys;
    for (std::size_t i = 0; i < rows.size(); ++i) {
        RowFate const fate = fate_of_row(type, rows[i].key.key, rows[i].times, now);
        result.is_visible.push_back(fate == RowFate::kept);
        if (fate == RowFate::erased_unless_work_is_pending) {
            undecided.push_back(i);
            keys.push_back(rows[i].key);
        }
    }
    PageReader reader(store, std::move(keys));
    for (std::size_t const i : undecided) {
        auto reading = reader.next(no_deadline, WaitsFor::io);
        LoadResult found = co_await reading;
        if (found.status != StoreStatus::done) {
            result.failure = found.failure;
        }
        // The work that kept the grain alive may have been done since, and have written the row.
        RowTimes const times{found.row.stored_at, found.row.next_reminder};
        result.is_visible[i] = found.row.has_fields() &&
                               (fate_of_row(type, rows[i].key.key, times, now) == RowFate::kept ||
                                has_work_or_damage(found.row));
    }
    co_return result;
}

// -- Listing the keys of a type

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

// The arguments of `stored_keys`, followed by its result so far.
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
        co_return AskError{AskError::StorageFailed{.maybe_committed = false}};
    }
    co_return std::move(query.keys);
}

// -- The errors of queries

// The private type of the errors that `query_error` returns.
struct QueryError {
    struct Refused {
        template <class Archive> void serialize(Archive&, unsigned) {}
    };
    enum class Case : std::uint8_t { Refused };

    Variant<Refused> value;
};

} // namespace janus::detail

namespace janus {

template <> struct type_info<detail::QueryError> {
    static constexpr std::string_view name = "QueryError";
    static constexpr bool is_error = true;
    static ErrorCodec const codec;
    static constexpr std::array<std::string_view, 1> cases{"Refused"};
};
constinit ErrorCodec const type_info<detail::QueryError>::codec = error_codec<detail::QueryError>();

Error detail::query_error(std::string_view name, String text)
{
    return Error(String(name), text, ErrorValue(QueryError{}, text, /*shows_text=*/false));
}

} // namespace janus
