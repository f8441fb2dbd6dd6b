#include "postgresql/lanes/locked_rows.hpp"

#include <algorithm>
#include <utility>

#include "postgresql/connection/session.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

// The first retry comes early, because most locks belong to a commit that is merely slow.
constexpr Duration first_lock_retry = milliseconds(100);
constexpr Duration lock_retry_interval = seconds(1);

// Returns those of the `writers` whose rows are locked. The UPDATE and the DELETE change nothing,
// but time out if a whole table is locked, in which case all writers must wait.
std::vector<BatchingStore::Request*> find_blocked(
    Pipeline& server, Tables tables, StoredKeys const& keys,
    std::vector<BatchingStore::Request*> const& writers)
try {
    KeyArrays const rows(keys, writers);
    queue_minimal_lock_timeout(server);
    for (char const* const write :
         {"UPDATE janus_grains SET owner = owner", "DELETE FROM janus_changes"}) {
        server.queue(
            tables.sql(std::string(write) + " WHERE type = '' AND key = '' /*+AND bucket = ?*/")
                .c_str());
    }
    std::string const sql = tables.sql(R"(
        SELECT place FROM unnest($1::text[], $2::bytea[]) WITH ORDINALITY r(type, key, place)
        WHERE (SELECT true FROM janus_grains g WHERE g.type = r.type AND g.key = r.key
               /*+AND g.bucket = ?*/)
            AND (SELECT true FROM janus_grains g WHERE g.type = r.type AND g.key = r.key
                 /*+AND g.bucket = ?*/ FOR UPDATE SKIP LOCKED) IS NULL)");
    server.queue(sql.c_str(), {rows.types, rows.keys});
    Pipeline::Rows const found = server.run().back();
    std::vector<BatchingStore::Request*> blocked;
    for (int row = 0; row < found.count(); ++row) {
        blocked.push_back(writers[found.number(0, row) - 1]);
    }
    return blocked;
} catch (PostgresError const& error) {
    if (error.kind() != PostgresError::Kind::locked) {
        throw;
    }
    return writers;
}

} // namespace

LockedRows::Requests LockedRows::hold_if(Requests requests, auto is_held)
{
    std::size_t kept = 0;
    for (Request& request : requests) {
        Request taken = std::exchange(request, Request{request.call, {}});
        if (is_held(taken)) {
            waiting_.push_back(std::move(taken));
        } else {
            requests[kept++] = std::move(taken);
        }
    }
    return requests.first(kept);
}

LockedRows::Requests LockedRows::hold_locked(Pipeline& server, Tables tables,
                                             StoredKeys const& keys, Requests requests)
{
    std::vector<Request*> writers;
    for (Request& request : requests) {
        if (!request.only_reads()) {
            writers.push_back(&request);
        }
    }
    // Only a lock on a whole table can block a batch that does not write.
    if (writers.empty() || requests.size() == 1) {
        hold_all(requests);
        return {};
    }
    for (Request const* const blocked : find_blocked(server, tables, keys, writers)) {
        keys_.insert(blocked->write.key);
    }
    Requests const others = hold_followers(requests);
    if (others.size() < requests.size()) {
        retry_soon();
    }
    return others;
}

void LockedRows::hold_all(Requests requests)
{
    for (Request const& request : requests) {
        keys_.insert(request.write.key);
    }
    hold_if(requests, [](Request const&) { return true; });
    retry_soon();
}

void LockedRows::retry_soon()
{
    Duration const soon = time_since_boot() + first_lock_retry;
    next_retry_ = std::min(next_retry_.value_or(soon), soon);
}

LockedRows::Requests LockedRows::hold_followers(Requests requests)
{
    if (keys_.empty()) {
        return requests;
    }
    return hold_if(requests, [this](Request const& request) {
        return !request.listed && keys_.contains(request.write.key);
    });
}

std::vector<LockedRows::Request> LockedRows::take_all()
{
    keys_.clear();
    next_retry_.reset();
    return std::exchange(waiting_, {});
}

void LockedRows::back_off()
{
    JANUS_ASSERT(!waiting_.empty());
    next_retry_ = time_since_boot() + lock_retry_interval;
}

} // namespace janus::detail
