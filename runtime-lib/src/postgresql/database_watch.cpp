#include "postgresql/database_watch.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "postgresql/server_clock.hpp"
#include "store/replaced_store.hpp"

namespace janus::detail {

bool DatabaseWatch::is_check_due()
{
    LockGuard const guard(lock_);
    return writes_.is_check_due(time_since_boot());
}

// A backup of the whole server shows one instant, so the newest mark stands for all others. The
// marks of the batch's own tables show whether only one of those was replaced.
void DatabaseWatch::queue_guards(Batch& batch, TableUses const& uses, SessionMarks const& marks)
{
    LockGuard const guard(lock_);
    std::optional<WriteMark> const newest = writes_.newest();
    std::set<MarkedTable> guarded = uses.read;
    guarded.insert(uses.written.begin(), uses.written.end());
    if (newest && !guarded.contains(newest->table)) {
        queue_record_guard(batch.server(), *newest, table_);
        batch.skip_result();
    } else if (!newest && table_ != 0) {
        auto const make_sql = [this] {
            return fmt::format("SELECT 1 / ({} = $1)::int", table_id_sql(tables_));
        };
        batch.server().queue_cached("guard_table", make_sql, {table_});
        batch.skip_result();
    }
    for (MarkedTable const& table : guarded) {
        std::optional<WriteMark> const mark = writes_.newest_of(table);
        if (mark && !(uses.written.contains(table) && marks.continues(*mark))) {
            queue_mark_guard(batch.server(), *mark, batch.types(), table_);
            batch.skip_result();
        }
    }
}

// A commit on a former primary can end after another session has checked the new one. A tool
// makes no checks, but the coordinator of Citus must learn of its writes too.
SessionMarks::Writer DatabaseWatch::writer_for(Session const& session)
{
    LockGuard const guard(lock_);
    return {writer_, table_, [this, &session](WriteMark const& mark) {
                LockGuard const noting(lock_);
                if (timeline_ == 0 || session.timeline() == timeline_) {
                    writes_.note(mark);
                }
            }};
}

std::optional<WriteMark> DatabaseWatch::newest()
{
    LockGuard const guard(lock_);
    return writes_.newest();
}

void DatabaseWatch::forget()
{
    LockGuard const guard(lock_);
    writes_ = {};
}

bool DatabaseWatch::may_be_from_guard(PostgresError const& error)
{
    constexpr std::string_view division_by_zero = "22012";
    return error.sqlstate() == division_by_zero || error.is_damaged_page();
}

void DatabaseWatch::check(Session& session, Log& log, bool writes_back, Extent extent)
try {
    LockGuard const guard(lock_);
    if (timeline_ != 0 && !seen_timelines_.contains(session.timeline()) &&
        is_recovered_to_target(session.server())) {
        exit_for_replaced_store(log, store_, "its server was recovered to a point in time");
    }
    bool const has_failed_over = timeline_ != session.timeline();
    std::vector<WriteMark> marks = writes_.all();
    if (has_failed_over) { // the size of a loss matters, so the whole of each slot is read
        std::ranges::for_each(marks, [](WriteMark& mark) { mark.count = 0; });
    } else if (auto const newest = writes_.newest(); newest && extent == Extent::newest_bucket) {
        std::erase_if(marks,
                      [&](auto const& mark) { return mark.table.tables != newest->table.tables; });
    }
    KnownWrites::Loss const loss = compare(session.server(), log, marks);
    if (loss >
        (has_failed_over && writes_back ? KnownWrites::Loss::recent : KnownWrites::Loss::none)) {
        exit_for_replaced_store(log, store_, "it lacks writes that it had confirmed");
    }
    timeline_ = session.timeline();
    seen_timelines_.insert(timeline_);
    writes_.finish_check(time_since_boot());
} catch (PostgresError const& error) {
    LockGuard const guard(lock_);
    // A locked table must not make every batch wait for a check. The guards protect them meanwhile.
    if (error.kind() == PostgresError::Kind::locked && extent == Extent::newest_bucket) {
        return writes_.finish_check(time_since_boot());
    }
    // A damaged page must fail only the requests that need it.
    if (!error.is_damaged_page() || writes_.all().empty()) {
        throw;
    }
    writes_ = {};
}

// The caller holds the lock.
KnownWrites::Loss DatabaseWatch::compare(Pipeline& server, Log& log,
                                         std::vector<WriteMark> const& marks)
{
    Duration const asked_at = time_since_boot();
    if (marks.empty()) {
        server.queue(("SELECT " + store_status_sql(tables_)).c_str());
    }
    for (auto first = marks.begin(); first != marks.end();) {
        auto const last = std::find_if(first, marks.end(), [&](WriteMark const& mark) {
            return mark.table.tables != first->table.tables;
        });
        queue_mark_reads(server, {first, last});
        first = last;
    }
    std::vector<Pipeline::Rows> const results = server.run();
    if (NodeClock* const clock = clock_) {
        clock->compare(clock_reading_of(results.back().number(1), asked_at));
    }
    std::uint64_t const former_table = std::exchange(table_, results.back().number(0));
    if (former_table != 0 && former_table != table_) {
        exit_for_replaced_store(log, store_, "its tables were created again");
    }
    KnownWrites::Loss loss = KnownWrites::Loss::none;
    auto mark = marks.begin();
    for (Pipeline::Rows const& rows : results) {
        for (int row = 0; row < rows.count() && mark != marks.end(); ++row, ++mark) {
            loss = std::max(loss, writes_.compare(*mark, count_reached(rows, row, writer_)));
        }
    }
    return loss;
}

// A standby can inherit a recovery target with the files of its primary, but a standby has also
// received a part of the log by streaming.
bool is_recovered_to_target(Pipeline& server)
try {
    server.queue(R"(
        SELECT FROM unnest(ARRAY['', '_lsn', '_name', '_time', '_xid']) suffix
        WHERE current_setting('recovery_target' || suffix, true) <> '')");
    if (server.run().back().count() == 0) {
        return false;
    }
    server.queue(
        "SELECT pg_last_wal_replay_lsn() IS NOT NULL AND pg_last_wal_receive_lsn() IS NULL");
    return server.run().back().number(0) != 0;
} catch (PostgresError const& error) {
    if (error.may_have_committed()) { // the connection has failed
        throw;
    }
    return false;
}

} // namespace janus::detail
