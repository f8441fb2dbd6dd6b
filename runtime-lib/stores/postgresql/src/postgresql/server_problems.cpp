#include "postgresql/server_problems.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

namespace janus::detail {

namespace {

constexpr Duration diagnosis_timeout = seconds(5);
// A row that each of this many transactions has written fills hundreds of pages.
constexpr std::uint64_t min_snapshot_age = 10'000;
// This is half of what a server can use, and five times the age at which vacuum normally freezes.
constexpr std::uint64_t min_wraparound_age = 1'000'000'000;

// One of the server's views, with a query for the rows in it that hold vacuum back. The query
// returns a description with advice, the oldest transaction id, and whether that affects the
// tables of the store. Every role may see these columns, even for the sessions of other roles.
struct SnapshotSource {
    char const* view;
    char const* query;
};

// The sessions without a role are those of autovacuum, which holds nothing back. A slot that is in
// use for logical decoding holds back only the catalogs.
constexpr std::array<SnapshotSource, 3> snapshot_sources{{
    {"pg_stat_activity", R"(
        SELECT format(CASE WHEN datid IS NULL
                THEN 'the feedback of a standby, in session %s (user %s, application %s). End the'
                     || ' long transaction on the standby, or turn hot_standby_feedback off'
                ELSE 'the transaction of session %s (user %s, application %s). End that transaction'
                END, pid, usename, application_name),
            CASE WHEN backend_xmin IS NULL OR age(backend_xid) > age(backend_xmin)
                THEN backend_xid ELSE backend_xmin END,
            backend_xid IS NOT NULL OR coalesce(datname = current_database(), true)
        FROM pg_stat_activity WHERE usesysid IS NOT NULL AND pid <> pg_backend_pid())"},
    {"pg_prepared_xacts", R"(
        SELECT format('the prepared transaction %L. Commit it or roll it back', gid),
            transaction, true
        FROM pg_prepared_xacts)"},
    {"pg_replication_slots", R"(
        SELECT format('the replication slot %L. Let its consumer catch up, end the long transaction'
                      || ' on its standby, or drop the slot', slot_name), id, affects
        FROM pg_replication_slots,
            LATERAL (VALUES (xmin, true), (catalog_xmin, NOT active)) held(id, affects))"},
}};

struct OldSnapshot {
    std::string holder; // ends with advice
    std::string transaction;
    std::uint64_t age = 0;
    bool affects_store = false;
};

std::string cannot_check(std::string_view what, std::string_view views)
{
    return fmt::format("{} cannot be checked, because the role may not read {}. Allow that, or use "
                       "another role",
                       what, views);
}

// Returns the oldest first, and adds a line to `problems` for each view that cannot be read.
std::vector<OldSnapshot> list_old_snapshots(Pipeline& server, std::vector<std::string>& problems)
{
    std::vector<OldSnapshot> found;
    for (SnapshotSource const& source : snapshot_sources) {
        std::string const sql = fmt::format(R"(
            SELECT holder, min(id::text), max(age(id))::bigint, bool_or(affects)
            FROM ({}) source(holder, id, affects) WHERE age(id) >= {} GROUP BY holder)",
                                            source.query, min_snapshot_age);
        std::optional<Pipeline::Rows> const rows = run_if_offered(server, sql.c_str());
        if (!rows) {
            problems.push_back(cannot_check("old snapshots", source.view));
        }
        for (int row = 0; rows && row < rows->count(); ++row) {
            found.push_back({std::string(rows->bytes(0, row)), std::string(rows->bytes(1, row)),
                             rows->number(2, row), rows->number(3, row) != 0});
        }
    }
    std::ranges::stable_sort(found, std::greater(), &OldSnapshot::age);
    return found;
}

// On a busy server, even a short query falls behind by many transactions.
std::vector<OldSnapshot> list_lasting_snapshots(Pipeline& server,
                                                std::vector<std::string>& problems)
{
    std::vector<OldSnapshot> found = list_old_snapshots(server, problems);
    if (found.empty()) {
        return found;
    }
    server.queue("SELECT pg_sleep(1)");
    server.run();
    std::vector<std::string> repeated;
    std::vector<OldSnapshot> const later = list_old_snapshots(server, repeated);
    std::erase_if(found, [&](OldSnapshot const& first) {
        return std::ranges::none_of(later, [&](OldSnapshot const& second) {
            return second.holder == first.holder && second.transaction == first.transaction;
        });
    });
    return found;
}

// The server refuses all writes when any of its databases has run out of ids of either kind.
void check_wraparound(Pipeline& server, std::vector<OldSnapshot> const& snapshots,
                      std::vector<std::string>& problems)
{
    std::optional<Pipeline::Rows> const oldest = run_if_offered(server, R"(
        SELECT datname::text, greatest(age(datfrozenxid), mxid_age(datminmxid))::bigint
        FROM pg_database ORDER BY 2 DESC LIMIT 1)");
    if (!oldest) {
        return problems.push_back(cannot_check("wraparound", "pg_database"));
    }
    std::uint64_t const age = oldest->number(1);
    if (age < min_wraparound_age) {
        return;
    }
    bool const is_held = !snapshots.empty() && snapshots[0].age >= age / 2;
    problems.push_back(fmt::format(
        "the server approaches wraparound, and refuses all writes after about {} million more "
        "transactions. {} VACUUM in every database, beginning with '{}'",
        (INT32_MAX - std::min<std::uint64_t>(age, INT32_MAX)) / 1'000'000,
        is_held ? fmt::format("Vacuum is held back by {}. Then run", snapshots[0].holder)
                : "No snapshot that this role can see holds vacuum back, so run",
        oldest->bytes(0)));
}

} // namespace

void check_standbys(Session& session, std::vector<std::string>& problems)
{
    if (!session.has_synchronous_standby() && session.shows_standby()) {
        problems.emplace_back(
            "the PostgreSQL server has standbys, but no synchronous one: a failover would lose the "
            "last acknowledged writes. Set synchronous_standby_names, and synchronous_commit = on");
    }
}

StoreDiagnosis::Findings find_server_problems(std::shared_ptr<SessionGroup> group)
{
    Session session(std::move(group), diagnosis_timeout);
    session.open();
    Pipeline& server = session.server();
    std::vector<std::string> problems =
        session.access().sees_locks
            ? describe_lasting_holders(server)
            : std::vector{cannot_check("locks", "pg_locks or pg_stat_activity")};
    std::vector<OldSnapshot> const snapshots = list_lasting_snapshots(server, problems);
    check_wraparound(server, snapshots, problems);
    for (OldSnapshot const& snapshot : snapshots) {
        if (snapshot.affects_store) {
            problems.push_back(fmt::format(
                "an old snapshot keeps vacuum {} transactions behind, which slows writes down. It "
                "belongs to {}",
                snapshot.age, snapshot.holder));
        }
    }
    check_standbys(session, problems);
    StoreDiagnosis::Findings found{std::move(problems)};
    server.queue("SELECT current_setting('data_checksums') = 'on'");
    if (server.run().back().number(0) == 0) {
        found.risks.emplace_back("data_checksums is off, so a damaged index can hide a grain or a "
                                 "reminder. Turn it on with pg_checksums");
    }
    return found;
}

} // namespace janus::detail
