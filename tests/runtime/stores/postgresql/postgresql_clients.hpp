#pragma once
// Other clients of a test's PostgreSQL server, and a log that a test can wait for.

#include <condition_variable>
#include <mutex>

#include "postgresql/connection/session.hpp"
#include "postgresql_server.hpp"
#include "store/member_table.hpp"

namespace postgresql_clients {

using janus::detail::Pipeline;
using janus::detail::TableRequest;
using janus::detail::TableResult;

// A plain session, as a person has it in psql.
class Person {
public:
    explicit Person(std::string const& url)
        : url_(url), connection_(url, janus::detail::endpoints_of(url).at(0), {janus::seconds(60)})
    {
        connection_.connect();
    }

    // Runs one statement, and returns the integer that it yields, or 0.
    std::uint64_t sql(std::string const& statement)
    {
        connection_.queue(statement.c_str());
        Pipeline::Rows const rows = connection_.run()[0];
        return rows.count() == 0 ? 0 : rows.number(0);
    }
    void begin(std::string const& statement)
    {
        sql("BEGIN");
        sql(statement);
    }
    // Returns as soon as the condition has been true once. It may be false again by then.
    void await(std::string const& condition)
    {
        for (int i = 0; i < 6'000; ++i) {
            if (sql("SELECT " + condition) != 0) {
                return;
            }
            sql("SELECT pg_sleep(0.01)");
        }
        FAIL("waited in vain until " << condition);
    }
    // Changes a setting of the server. Commits wait for newly named standbys only once the
    // checkpointer has read the setting. A new session proves that the server has signalled all of
    // its processes, and the checkpointer handles that signal before it takes a checkpoint.
    // See tests/upstream/postgresql_reports_a_synchronous_standby_before_commits_wait.sh.
    void reload(std::string const& name, std::string const& value)
    {
        sql("ALTER SYSTEM SET " + name + " = '" + value + "'");
        sql("SELECT pg_reload_conf()");
        await("current_setting('" + name + "') = '" + value + "'");
        Person(url_).sql("CHECKPOINT");
    }

private:
    std::string url_;
    Pipeline connection_;
};

class AwaitedLog final : public janus::Log {
public:
    void write(janus::LogLevel, std::string_view line) noexcept override
    {
        std::lock_guard const guard(mutex_);
        text_ += line;
        changed_.notify_all();
    }
    bool contains(std::string const& part)
    {
        std::lock_guard const guard(mutex_);
        return text_.find(part) != std::string::npos;
    }
    bool await(std::string const& part)
    {
        std::unique_lock lock(mutex_);
        return changed_.wait_for(lock, std::chrono::seconds(30),
                                 [&] { return text_.find(part) != std::string::npos; });
    }

private:
    std::mutex mutex_;
    std::condition_variable changed_;
    std::string text_;
};

inline std::future<janus::CommitResult> start_commit(janus::Store& store, janus::StoreWrite write)
{
    auto const promise = std::make_shared<std::promise<janus::CommitResult>>();
    store.commit(std::move(write), [promise](auto result) { promise->set_value(result); });
    return promise->get_future();
}

inline std::future<TableResult> start_exchange(janus::detail::MemberTable& table,
                                               TableRequest request)
{
    auto const promise = std::make_shared<std::promise<TableResult>>();
    table.exchange(std::move(request), [promise](auto result) { promise->set_value(result); });
    return promise->get_future();
}

inline TableResult exchange_with(janus::detail::MemberTable& table, TableRequest request)
{
    return store_calls::wait_for(start_exchange(table, std::move(request)));
}

template <class T> bool is_pending(std::future<T> const& result)
{
    return result.wait_for(std::chrono::seconds(0)) == std::future_status::timeout;
}

// Creates a role without special rights, and returns a URL for it.
inline std::string url_of_plain_role(PostgresqlServer const& server)
{
    server.tell("sql", "CREATE ROLE app LOGIN; GRANT CREATE ON SCHEMA public TO app");
    return server.url() + "&user=app";
}

} // namespace postgresql_clients
