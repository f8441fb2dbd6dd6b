#pragma once
// A provider for the store with buckets. `./dev test citus` sets JANUS_TEST_CITUS to the URL of a
// real coordinator, where each test gets a schema. Otherwise the store runs on plain PostgreSQL,
// with a few tables and functions that give it a fixed map. That tests the statements and the
// lanes, but not what Citus does with them.

#include <random>

#include "postgresql_clients.hpp"

// Makes a plain server look like a coordinator that has all shards itself.
inline void pretend_to_be_citus(PostgresqlServer const& server)
{
    server.tell("sql", R"(
        ALTER DATABASE postgres SET citus.shard_count = 4;
        CREATE TABLE pg_dist_local_group AS SELECT 0 AS groupid;
        CREATE TABLE pg_dist_node AS
            SELECT groupid, 'primary' AS noderole, true AS isactive, 5432 AS nodeport,
                current_setting('unix_socket_directories') AS nodename
            FROM generate_series(0, 1) groupid;
        CREATE TABLE pg_dist_placement AS
            SELECT shardid::bigint, 0 AS groupid FROM generate_series(100, 103) shardid;
        CREATE TABLE pg_dist_colocation AS SELECT 1 AS colocationid, 4 AS shardcount;
        CREATE TABLE pg_dist_partition (logicalrelid regclass, partkey text, colocationid int);
        CREATE TABLE pg_dist_schema (schemaid oid);
        CREATE FUNCTION citus_version() RETURNS text RETURN 'Citus 14.0.1 on a stand-in';
        CREATE FUNCTION column_to_column_name(t regclass, key text) RETURNS text RETURN key;
        CREATE FUNCTION get_shard_id_for_distribution_column(t regclass, bucket bigint)
            RETURNS bigint RETURN 100 + bucket / 3 % 4;
        CREATE FUNCTION create_reference_table(t regclass) RETURNS void LANGUAGE sql AS '';
        CREATE FUNCTION create_distributed_table(t regclass, key text, colocate_with text)
            RETURNS void LANGUAGE sql AS 'INSERT INTO pg_dist_partition VALUES (t, key, 1)')");
}

class PostgresqlBuckets {
public:
    static constexpr std::string_view engine = "postgresql";

    PostgresqlBuckets()
    {
        if (char const* const coordinator = std::getenv("JANUS_TEST_CITUS")) {
            std::string const schema = "test_" + std::to_string(std::random_device()());
            postgresql_clients::Person(coordinator).sql("CREATE SCHEMA " + schema);
            url_ = coordinator + ("&options=-csearch_path%3D" + schema);
        } else {
            pretend_to_be_citus(server_.emplace());
            url_ = server_->url();
        }
    }

    std::string url() const { return url_; }
    std::unique_ptr<janus::Store> open() const
    {
        auto store = janus::open_store(url_, "test");
        REQUIRE(store->shard_count() > 1);
        return store;
    }

    // The faults of real servers are injected by tests/system/citus instead.
    void begin_outage() const { server_.value().begin_outage(); }
    void end_outage() const { server_.value().end_outage(); }
    void lose_answer(janus::Store& store, std::function<void()> const& send) const
    {
        server_.value().lose_answer(store, send);
    }

private:
    std::optional<PostgresqlServer> server_;
    std::string url_;
};
