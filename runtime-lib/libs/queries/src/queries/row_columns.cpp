#include "queries/row_columns.hpp"

#include <algorithm>
#include <atomic>
#include <map>

#include <fmt/format.h>

#include "activation/row_reading.hpp"
#include "activation/state_restoring.hpp"
#include "actor/failure.hpp"
#include "message/runtime.hpp"
#include "quarantine/quarantine.hpp"
#include "store/store_call.hpp"
#include "store/view/columns.hpp"
#include "task/until.hpp"

namespace janus::detail {

namespace {

// A node that begins to stop wakes no actor that waits for the quarantine.
constexpr Duration stop_poll_interval = milliseconds(50);

StoreColumns give_up_columns(GrainHost& host, GrainType const& type, RowToCompute& one,
                             std::string_view reason)
{
    host.outage().report_permanent(
        fmt::format("The backfill of {}{}", type.name, type.key_text(one.key)),
        {fmt::format("queries fail if they need the columns that cannot be computed: {}.",
                     reason)});
    return with_failed_backfill(type.exposed->view, std::move(one.row.columns));
}

StoreColumns compute_row(GrainHost& host, GrainType const& type, RowToCompute& one)
try {
    std::unique_ptr<DetachedGrain> const object = type.exposed->make_detached(one.key);
    if (object == nullptr) {
        throw EscapedError(Error("StorageFailed", "its key has another type"));
    }
    restore_detached(type, one.row, *object);
    ColumnValues values;
    object->expose(values);
    StoreColumns columns =
        ColumnEncoder(type.exposed->view, &one.row.columns).encode(std::move(values));
    merge_columns(columns, one.row.columns);
    return columns;
} catch (...) {
    return give_up_columns(host, type, one, describe_failure(std::current_exception()).text);
}

// Returns the number that all attempts for this type and this version of its columns have.
std::int64_t number_of_attempts(GrainType const& type, std::string const& mark)
{
    return static_cast<std::int64_t>(
        subject_of({std::string(type.name), {}}, WorkKind::backfill, mark) >> 2);
}

// The mark changes with the code, so a corrected version is not quarantined.
std::map<std::size_t, Attempt> begin_attempts(GrainHost& host, GrainType const& type,
                                              std::vector<RowToCompute> const& rows,
                                              std::string const& mark)
{
    std::map<std::size_t, Attempt> attempts;
    std::int64_t const number = number_of_attempts(type, mark);
    for (std::size_t i = 0; i < rows.size(); ++i) {
        Attempt& attempt = attempts[i];
        if (rows[i].row.has_fields()) {
            attempt =
                Attempt(host, current_cell(), {std::string(type.name), rows[i].key},
                        {WorkKind::backfill, mark,
                         fmt::format("the backfill of {}{}", type.name, type.key_text(rows[i].key)),
                         number, number});
        }
    }
    return attempts;
}

} // namespace

Task<ViewResult> call_view(Store& store, ViewRequest request)
{
    return call_store<ViewResult>([&store, request = std::move(request)](auto done) {
        store.features().views->use_view(request, std::move(done));
    });
}

Task<std::vector<LoadResult>> read_rows(GrainHost& host, GrainType const& type,
                                        std::vector<std::string> keys)
{
    struct Reads {
        std::vector<LoadResult> results;
        std::atomic<std::size_t> pending;
    };
    if (keys.empty()) {
        co_return std::vector<LoadResult>();
    }
    auto reading = call_store<std::vector<LoadResult>>([&](auto done) {
        auto const reads = std::make_shared<Reads>();
        reads->results.resize(keys.size());
        reads->pending = keys.size();
        for (std::size_t i = 0; i < keys.size(); ++i) {
            LimitedReads(host).read({std::string(type.name), keys[i]},
                                    [reads, i, done](LoadResult found) {
                                        reads->results[i] = std::move(found);
                                        if (--reads->pending == 0) {
                                            done(std::move(reads->results));
                                        }
                                    });
        }
    });
    std::vector<LoadResult> results = co_await reading;
    co_return results;
}

// Each attempt ends with its row, because suspects run one after another.
Task<std::vector<std::optional<StoreColumns>>> compute_columns(GrainHost& host,
                                                               GrainType const& type,
                                                               std::vector<RowToCompute> rows)
{
    std::vector<std::optional<StoreColumns>> computed(rows.size());
    std::string const mark = completeness_mark(type.exposed->view);
    std::map<std::size_t, Attempt> attempts = begin_attempts(host, type, rows, mark);
    auto const is_decided = [](auto const& entry) { return !entry.second.is_waiting(); };
    for (Deadline const end = deadline_in(view_request_timeout.millis());;) {
        for (auto next = attempts.begin();
             (next = std::find_if(next, attempts.end(), is_decided)) != attempts.end();
             next = attempts.erase(next)) {
            auto& [i, attempt] = *next;
            if (!rows[i].row.has_fields()) {
                computed[i] = StoreColumns{std::string(hidden_row)};
            } else if (attempt.verdict() != AttemptVerdict::run) {
                computed[i] = give_up_columns(host, type, rows[i],
                                              "this code has ended processes, and is quarantined");
            } else {
                attempt.begin();
                computed[i] = compute_row(host, type, rows[i]);
            }
        }
        if (attempts.empty() || host.is_stopping() || deadline_in(0) >= end) {
            co_return computed;
        }
        auto waiting = until([&] { return std::ranges::any_of(attempts, is_decided); },
                             deadline_in(stop_poll_interval.millis()), WaitsFor::work);
        co_await waiting;
    }
}

} // namespace janus::detail
