#include "sqlite/sqlite_members.hpp"

#include <utility>

#include "sqlite/process_lock.hpp"
#include "sqlite/sqlite_connection.hpp"
#include "store/batching_store.hpp"

namespace janus::detail {

namespace {

// The table of members in an SQLite file. All members run on one machine, so a free process lock
// proves that a member is dead, and nothing here needs to survive a power cut.
class SqliteMembers {
public:
    SqliteMembers(std::string const& path, bool only_reads)
        : path_(path), connection_(path), processes_(lock_path_of(path))
    {
        connection_.wait_when_busy();
        if (only_reads) {
            connection_.forbid_changes();
            has_tables_ =
                connection_.number("SELECT count(*) FROM pragma_table_info('members')") != 0;
            return;
        }
        connection_.run("PRAGMA synchronous=NORMAL; BEGIN IMMEDIATE");
        create_tables();
        connection_.run("COMMIT");
    }

    TableResult run(TableRequest const& request)
    try {
        bool const is_read_only = request.heartbeat_node == 0 && request.document.empty();
        connection_.run(is_read_only ? "BEGIN" : "BEGIN IMMEDIATE");
        if (!is_read_only && std::exchange(has_failed_, false)) {
            create_tables();
        }
        TableResult result{.was_replaced = !is_read_only && write(request)};
        if (has_tables_) {
            read(result);
        }
        connection_.run("COMMIT");
        return result;
    } catch (SqliteError const& error) {
        connection_.try_run("ROLLBACK");
        has_failed_ = true;
        return {log_line_for(path_, error)};
    }

private:
    // The tables hold nothing that the nodes cannot write again, so they may have been dropped.
    void create_tables()
    {
        connection_.run("CREATE TABLE IF NOT EXISTS members (version INTEGER, document BLOB);"
                        "CREATE TABLE IF NOT EXISTS heartbeats"
                        " (node INTEGER PRIMARY KEY, counter INTEGER, day REAL, report BLOB)");
    }

    bool write(TableRequest const& request)
    {
        if (request.heartbeat_node != 0) {
            SqliteStatement heartbeat(
                connection_,
                "INSERT INTO heartbeats VALUES (?1, 1, julianday(), ?2) ON CONFLICT"
                " DO UPDATE SET counter = counter + 1, day = julianday(), report = ?2");
            heartbeat.bind(1, request.heartbeat_node).bind_blob(2, request.report).step();
        }
        bool const was_replaced = try_replace_document(request);
        for (std::uint64_t const node : request.forgotten) {
            SqliteStatement(connection_, "DELETE FROM heartbeats WHERE node = ?")
                .bind(1, node)
                .step();
        }
        return was_replaced;
    }

    bool try_replace_document(TableRequest const& request)
    {
        for (auto const& [node, counter] : request.silent) {
            SqliteStatement risen(connection_,
                                  "SELECT 1 FROM heartbeats WHERE node = ?1 AND counter <> ?2");
            if (risen.bind(1, node).bind(2, counter).step()) {
                return false;
            }
        }
        if (request.version == 0 && !request.document.empty()) {
            connection_.run(
                "INSERT INTO members SELECT 0, x'' WHERE NOT EXISTS (SELECT 1 FROM members)");
        }
        SqliteStatement replace(connection_,
                                "UPDATE members SET version = version + 1, document = ?1"
                                " WHERE version = ?2 AND length(?1) > 0");
        replace.bind_blob(1, request.document).bind(2, request.version).step();
        return connection_.changes() == 1;
    }

    void read(TableResult& result)
    {
        SqliteStatement members(connection_, "SELECT version, document FROM members");
        while (members.step()) {
            result.version = static_cast<std::uint64_t>(members.number(0));
            result.document = members.bytes(1);
        }
        SqliteStatement all(connection_, "SELECT node, counter, (julianday() - day) * 86400000,"
                                         " report FROM heartbeats");
        while (all.step()) {
            result.heartbeats.push_back({static_cast<std::uint64_t>(all.number(0)),
                                         static_cast<std::uint64_t>(all.number(1)), all.number(2),
                                         !processes_.is_held(all.number(0)), all.bytes(3)});
        }
    }

    std::string const path_;
    SqliteConnection connection_;
    ProcessLock const processes_;
    bool has_tables_ = true;  // false if a reader has found a store that no cluster has used
    bool has_failed_ = false; // since the tables were last created
};

} // namespace

std::unique_ptr<MemberTable> open_sqlite_members(std::string const& path, bool only_reads)
{
    return std::make_unique<ThreadedMemberTable<SqliteMembers>>(path, only_reads);
}

} // namespace janus::detail
