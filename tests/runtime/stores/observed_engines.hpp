#pragma once
// Databases that record what each statement has read, as the database itself counts it. They know
// neither the statements nor the tables of the store.

#include <cstring>
#include <fstream>
#include <mutex>
#include <set>

#include <fmt/format.h>
#include <sqlite3.h>

#include "postgresql/postgresql_buckets.hpp"
#include "sqlite/sqlite_connection.hpp"

namespace observed_engines {

/// One measure of the work of one execution of a statement.
struct Reading {
    /// A statement that needs n rows may reach `fixed + n * per_row`.
    struct Allowance {
        std::size_t fixed = 0;
        std::size_t per_row = 0;
    };

    std::size_t position = 0; ///< See `Engine::position`.
    std::string statement;
    std::string unit; ///< What was counted, and in which part of the plan.
    std::size_t count = 0;
    Allowance allowance;
};

struct Observations {
    std::vector<Reading> readings; ///< Those above their `fixed`, ordered by position.
    std::set<std::string> statements;
};

class Engine {
public:
    /// Returns the name of the store's engine, which is also the folder of its sources.
    virtual std::string_view name() const = 0;
    /// Returns the address of the store.
    virtual std::string address() const = 0;
    /// Deletes the store, which must be closed.
    virtual void clear() = 0;
    /// Updates the planner's statistics. Nothing else does.
    virtual void analyse() = 0;
    /// Returns a number that rises with each execution.
    virtual std::size_t position() = 0;
    /// Returns all that has been executed so far. The store must be closed.
    virtual Observations observations() = 0;
    /// Locks a row as another client would, until `unlock_row`. Returns false without row locks.
    virtual bool try_lock_row(janus::StoreKey const&) { return false; }
    virtual void unlock_row() {}
    /// Changes the schema, if that makes the store check whether it was replaced.
    virtual void touch_schema() {}

protected:
    ~Engine() = default;
};

/// Traces every SQLite connection that is opened during its lifetime. It counts the steps of the
/// virtual machine, and also pages, because a single step can count all rows of a table.
class Sqlite final : public Engine {
public:
    Sqlite()
    {
        instance_ = this;
        sqlite3_auto_extension(extension());
    }
    ~Sqlite() { sqlite3_cancel_auto_extension(extension()); }

    std::string_view name() const override { return "sqlite"; }
    std::string address() const override { return folder_->file("store.db"); }
    void clear() override { folder_.emplace(); }
    // Other connections read the new statistics only after a change of the schema.
    void analyse() override
    {
        run("ANALYZE");
        touch_schema();
    }
    void touch_schema() override { run("CREATE TABLE touched (x); DROP TABLE touched"); }
    std::size_t position() override
    {
        std::lock_guard const guard(mutex_);
        return seen_.readings.size();
    }
    Observations observations() override { return seen_; }

private:
    // A write that changes all indexes of its row takes about 350 steps.
    static constexpr Reading::Allowance step_allowance{450, 30};
    static constexpr Reading::Allowance page_allowance{70, 6};

    static auto extension() -> void (*)()
    {
        int (*const attach)(sqlite3*, char**, void const*) = [](sqlite3* opened, char**,
                                                                void const*) {
            return sqlite3_trace_v2(opened, SQLITE_TRACE_STMT | SQLITE_TRACE_PROFILE, trace,
                                    nullptr);
        };
        return reinterpret_cast<void (*)()>(attach);
    }

    static std::size_t take_page_count(sqlite3* connection)
    {
        int hits = 0, misses = 0, unused = 0;
        sqlite3_db_status(connection, SQLITE_DBSTATUS_CACHE_HIT, &hits, &unused, 1);
        sqlite3_db_status(connection, SQLITE_DBSTATUS_CACHE_MISS, &misses, &unused, 1);
        return static_cast<std::size_t>(hits + misses);
    }

    static int trace(unsigned event, void*, void* handle, void*)
    {
        auto* const statement = static_cast<sqlite3_stmt*>(handle);
        std::size_t const pages = take_page_count(sqlite3_db_handle(statement));
        if (event == SQLITE_TRACE_PROFILE) {
            instance_->record(statement, pages);
        }
        return 0;
    }

    void record(sqlite3_stmt* statement, std::size_t pages)
    {
        auto const steps =
            static_cast<std::size_t>(sqlite3_stmt_status(statement, SQLITE_STMTSTATUS_VM_STEP, 1));
        std::lock_guard const guard(mutex_);
        char const* const sql = sqlite3_sql(statement);
        auto const add = [&](char const* unit, std::size_t count, Reading::Allowance allowance) {
            if (count > allowance.fixed) {
                seen_.readings.push_back({seen_.readings.size(), sql, unit, count, allowance});
            }
        };
        add("steps", steps, step_allowance);
        add("pages", pages, page_allowance);
        if (sqlite3_stmt_status(statement, SQLITE_STMTSTATUS_RUN, 0) <= 1) {
            seen_.statements.insert(sql);
        }
    }

    void run(char const* sql) const
    {
        janus::detail::SqliteConnection connection(address());
        sqlite3_trace_v2(connection.handle(), 0, nullptr, nullptr);
        connection.wait_when_busy();
        connection.run(sql);
    }

    static inline Sqlite* instance_ = nullptr;
    std::optional<TemporaryFolder> folder_{std::in_place};
    std::mutex mutex_;
    Observations seen_;
};

/// Reads the plans that `auto_explain` has logged. It counts the rows of each scan of a table or an
/// index, and also the pages, because an index skips entries without counting them. The server's
/// own catalogue is exempt, because it does not grow with the store.
class PlanReader {
public:
    Observations seen;

    void read_line(std::string_view line, std::size_t position)
    {
        if (line.starts_with("\tQuery Text: ")) {
            statement_ = line.substr(line.find(':') + 1);
            position_ = position;
            is_in_text_ = true;
        } else if (std::size_t const end = line.find("  (cost="); end != line.npos) {
            if (std::exchange(is_in_text_, false)) {
                seen.statements.insert(statement_);
            }
            std::size_t const begin = line.find_first_not_of("\t ->");
            node_ = line.substr(begin, end - begin);
            loops_ = number_after(" loops=", line);
            rows_ = 0;
            add_rows(number_after("(actual rows=", line));
        } else if (is_in_text_) {
            statement_ += line;
        } else if (line.find("Rows Removed by") != line.npos) {
            add_rows(number_after(": ", line));
        } else if (line.find("Buffers: shared") != line.npos) {
            add("pages", number_after("hit=", line) + number_after("read=", line), page_allowance);
        }
    }

private:
    static constexpr Reading::Allowance row_allowance{16, 3};
    // A lookup reads about five pages, and those of a node include its subqueries.
    static constexpr Reading::Allowance page_allowance{24, 14};

    static double number_after(char const* label, std::string_view line)
    {
        std::size_t const at = line.find(label);
        return at == line.npos ? 0 : std::atof(line.data() + at + std::strlen(label));
    }

    bool is_scan_of_store() const
    {
        std::array const kinds{"Seq", "Index", "Bitmap", "Tid", "Parallel"};
        auto const is_of = [this](char const* kind) { return node_.starts_with(kind); };
        return std::ranges::any_of(kinds, is_of) && node_.find(" on pg_") == node_.npos;
    }

    void add_rows(double per_loop)
    {
        rows_ += per_loop * loops_;
        add("rows", rows_, row_allowance);
    }

    void add(char const* unit, double amount, Reading::Allowance allowance)
    {
        auto const count = static_cast<std::size_t>(amount);
        if (count > allowance.fixed && is_scan_of_store()) {
            seen.readings.push_back(
                {position_, statement_, fmt::format("{} ({})", unit, node_), count, allowance});
        }
    }

    std::string statement_;
    std::size_t position_ = 0;
    bool is_in_text_ = false; // further lines continue `statement_`
    std::string node_;        // the title of the plan's latest node
    double loops_ = 0;
    double rows_ = 0;
};

/// Makes a private server log the plan of every execution.
class Postgresql final : public Engine {
public:
    Postgresql()
    {
        for (std::string const setting : {"autovacuum = off", "fsync = off"}) {
            admin_.sql("ALTER SYSTEM SET " + setting);
        }
        admin_.sql("SELECT pg_reload_conf()");
        admin_.sql("SET client_min_messages = error");
        // Only later sessions get these settings.
        for (std::string const setting :
             {"session_preload_libraries = auto_explain", "auto_explain.log_min_duration = 0",
              "auto_explain.log_analyze = on", "auto_explain.log_buffers = on",
              "auto_explain.log_timing = off", "auto_explain.log_nested_statements = on"}) {
            admin_.sql("ALTER ROLE janus SET " + setting);
        }
    }

    /// Makes the store have buckets after each `clear`; see `pretend_to_be_citus`.
    void use_buckets() { has_buckets_ = true; }
    void empty_tables() { admin_.sql("TRUNCATE janus_grains, janus_changes, janus_format"); }
    void drop_entry_tables()
    {
        admin_.sql("UPDATE janus_format SET version = 8");
        admin_.sql("DROP TABLE janus_tables, janus_entries");
    }

    std::string_view name() const override { return "postgresql"; }
    std::string address() const override { return server_.url(); }
    void clear() override
    {
        admin_.sql("DROP SCHEMA public CASCADE");
        admin_.sql("CREATE SCHEMA public");
        if (has_buckets_) {
            pretend_to_be_citus(server_);
        }
    }
    void analyse() override
    {
        admin_.sql(R"(DO $$ DECLARE name text; BEGIN
            FOR name IN SELECT tablename FROM pg_tables WHERE schemaname = 'public' LOOP
                EXECUTE format('ANALYZE public.%I', name);
            END LOOP; END $$)");
    }
    bool try_lock_row(janus::StoreKey const& key) override
    {
        admin_.begin(fmt::format("SELECT FROM janus_grains WHERE type = '{}' AND key = '{}'"
                                 " FOR UPDATE",
                                 key.type, key.key));
        return true;
    }
    void unlock_row() override { admin_.sql("ROLLBACK"); }
    std::size_t position() override { return std::filesystem::file_size(log_path()); }
    Observations observations() override
    {
        std::ifstream log(log_path());
        PlanReader plans;
        std::size_t offset = 0;
        for (std::string line; std::getline(log, line); offset += line.size() + 1) {
            plans.read_line(line, offset);
        }
        return std::move(plans.seen);
    }

private:
    std::string log_path() const { return server_.host() + "log"; }

    PostgresqlServer const server_;
    postgresql_clients::Person admin_{server_.url()};
    bool has_buckets_ = false;
};

} // namespace observed_engines
