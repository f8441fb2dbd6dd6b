#include "postgresql/type_tables.hpp"

#include <fmt/format.h>

#include "store/store_engine.hpp"
#include "store/view/view_sql.hpp"

namespace janus::detail {

namespace {

// The function runs with the rights of the store's creator, so a program needs only the right to
// insert into `janus_types`. It refuses the tables of another role, whose constraints would run
// with those rights. The new table gets the grants of `janus_grains`, and no others. Unlike
// CREATE TABLE ... PARTITION OF, attaching a table takes no lock that readers or writers wait for.
// No plain write changes a column of the index for the purge, so it stays a heap-only update.
constexpr char const* creating_function_sql = R"(
    CREATE OR REPLACE FUNCTION janus_create_type_table() RETURNS trigger LANGUAGE plpgsql
    SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    DECLARE
        parent regclass := format('%I.janus_grains', TG_TABLE_SCHEMA);
        own text := format('%I.%I', TG_TABLE_SCHEMA, NEW.name);
        step text;
    BEGIN
        IF EXISTS (SELECT FROM pg_class WHERE oid IN (parent, TG_RELID)
                       AND pg_get_userbyid(relowner) <> current_user) THEN
            RAISE insufficient_privilege USING MESSAGE =
                'janus_grains, janus_types and janus_create_type_table() must have the same owner';
        END IF;
        EXECUTE format('CREATE TABLE %s (LIKE %s INCLUDING ALL EXCLUDING INDEXES'
                       || ' EXCLUDING IDENTITY, PRIMARY KEY (type, key/*+, bucket*/))'
                       || ' WITH (fillfactor = 70)', own, parent);
        EXECUTE format('CREATE INDEX %I ON %s (next_reminder) WHERE next_reminder > 0',
                       NEW.name || '_due', own);
        EXECUTE format('CREATE INDEX %I ON %s (purge_at, type, key)'
                       || ' WHERE purge_at > 0 OR indexed_fields = %L',
                       NEW.name || '_purge', own, '{}');
        FOR step IN
            SELECT format(CASE oid WHEN parent THEN 'GRANT %s ON %s TO %s'
                                   ELSE 'REVOKE %s ON %s FROM %s' END, privilege_type, own,
                          CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END)
            FROM pg_class, aclexplode(relacl)
            WHERE oid IN (parent, own::regclass) AND grantee <> relowner ORDER BY oid = parent
        LOOP
            EXECUTE step;
        END LOOP;
        EXECUTE format('ALTER TABLE %s ATTACH PARTITION %s FOR VALUES IN (%L)',
                       parent, own, NEW.type);
        RETURN NULL;
    END $$)";

// Unlike `to_regclass`, this condition uses the same snapshot as the rest of its statement.
std::string is_attached_sql(std::string_view name)
{
    return fmt::format(R"(EXISTS (
        SELECT FROM pg_class c JOIN pg_inherits ON inhrelid = c.oid
        WHERE relname = {}::name AND inhparent = 'janus_grains'::regclass
            AND NOT inhdetachpending))",
                       name);
}

bool needs_table(BatchingStore::Request const& request)
{
    return request.call == BatchingStore::Call::load ||
           request.call == BatchingStore::Call::prove || request.call == BatchingStore::Call::claim;
}

PostgresError missing_table(std::string_view type)
{
    return {fmt::format("its table {} with the grains of {} is missing or detached",
                        table_of_type(type), type),
            PostgresError::Kind::refused,
            "Restore the store from a backup. To give these grains up instead, delete the row of "
            "their type from janus_types."};
}

} // namespace

std::string table_of_type(std::string_view type)
{
    return "janus_" + table_name_of(type);
}

void queue_type_list(Pipeline& server, Tables const& tables)
{
    server.queue(tables.sql(creating_function_sql).c_str());
    server.queue("REVOKE ALL ON FUNCTION janus_create_type_table() FROM PUBLIC");
    server.queue(R"(
        CREATE TABLE IF NOT EXISTS janus_types (
            type text COLLATE "C" PRIMARY KEY,
            name text COLLATE "C" NOT NULL CHECK (name ~ '^janus_grains_[a-z0-9_]+$')))");
    server.queue(R"(
        CREATE OR REPLACE TRIGGER janus_create_type_table AFTER INSERT ON janus_types
        FOR EACH ROW EXECUTE FUNCTION janus_create_type_table())");
}

std::string create_type_table_sql(std::string_view type)
{
    return fmt::format("INSERT INTO janus_types VALUES ({}, '{}') ON CONFLICT DO NOTHING",
                       quote_sql(type, '\''), table_of_type(type));
}

// If two programs create the same table, the second waits for the row of the first. A session
// for views commits asynchronously, after which the servers of Citus could disagree on the table.
// The last statement undoes the row if the trigger has been dropped or disabled.
void create_type_table(Pipeline& server, std::string_view type)
{
    std::string const name = table_of_type(type);
    server.queue("SELECT set_config('synchronous_commit', NULL, true)");
    server.queue("INSERT INTO janus_types VALUES ($1, $2) ON CONFLICT DO NOTHING", {type, name});
    server.queue("SELECT $1::text::regclass", {name});
    server.run();
}

bool has_type_table(Pipeline& server, std::string_view type)
{
    server.queue(("SELECT " + is_attached_sql("$1::text")).c_str(), {table_of_type(type)});
    return server.run().back().number(0) != 0;
}

// A partition that `janus_types` has lost still has the right rows.
bool find_type_table(Pipeline& server, std::string_view type)
{
    std::string const sql = fmt::format(
        "SELECT {}, EXISTS (SELECT FROM janus_types WHERE type = $2)", is_attached_sql("$1::text"));
    server.queue(sql.c_str(), {table_of_type(type), type});
    Pipeline::Rows const found = server.run().back();
    if (found.number(0) == 0 && found.number(1) != 0) {
        throw missing_table(type);
    }
    return found.number(0) != 0;
}

void require_type_tables(Pipeline& server)
{
    server.queue(("SELECT type FROM janus_types WHERE NOT " + is_attached_sql("name")).c_str());
    if (Pipeline::Rows const missing = server.run().back(); missing.count() != 0) {
        throw missing_table(missing.bytes(0));
    }
}

std::map<std::string, bool> TypeTables::find_unknown(Tables const& all,
                                                     BatchingStore::Requests requests) const
{
    std::map<std::string, bool> unknown;
    if (all == Tables::catalog()) {
        return unknown;
    }
    for (BatchingStore::Request const& request : requests) {
        if (!request.listed && !contains(request.write.key.type)) {
            unknown[request.write.key.type] |= needs_table(request);
        }
    }
    return unknown;
}

Tables TypeTables::narrow(Tables const& all, std::string_view type) const
{
    auto const found = partitions_.find(type);
    return found != partitions_.end() ? all.with_partition(found->second) : all;
}

} // namespace janus::detail
