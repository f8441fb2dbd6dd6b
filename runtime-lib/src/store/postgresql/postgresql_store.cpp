// The store in a PostgreSQL server. Each batch is one transaction. The store uses one connection,
// and reconnects when it is lost.

#include <optional>

#include <fmt/format.h>

#include "seams/threads.hpp"
#include "store/batching_store.hpp"
#include "store/postgresql/batch.hpp"
#include "store/postgresql/connection_url.hpp"
#include "store/postgresql/error_text.hpp"
#include "store/postgresql/postgresql_members.hpp"
#include "store/postgresql/schema.hpp"

namespace janus::detail {

namespace {

// Returns true for the SQLSTATE classes after which other requests of the batch may still succeed:
// a deadlock (40), a key that is too long (54), a violated constraint (23) or a damaged page (XX).
bool concerns_one_row(PostgresError const& error)
{
    std::string const kind = error.state.substr(0, 2);
    return kind == "40" || kind == "54" || kind == "23" || kind == "XX";
}

class PostgresqlStore final : public BatchingStore {
public:
    // The size limit leaves a margin below PostgreSQL's 1 GB per value, because appended changes
    // can double the size of a state.
    explicit PostgresqlStore(std::string const& url)
        : BatchingStore(url_without_passwords(url), std::size_t{256} << 20), url_(url)
    {
        auto const refuse = [this](std::string const& why, std::string const& hint) {
            throw StoreError(fmt::format("cannot use store '{}': {}\n{}", name(), why, hint));
        };
        try {
            reject_transaction_pooler(server_.emplace(url), url);
            if (create_tables(*server_) > postgresql_format) {
                refuse("it was written by a newer Janus",
                       "It was not changed. Build the program with that Janus.");
            }
            renewed_owner_ = owner_ = new_owner(*server_);
            begin_session(*server_, owner_);
        } catch (PostgresError const& error) {
            refuse(cause_of(error), hint_for(error));
        }
        start();
        // A process without a session counts as dead, so even an idle store must notice a lost
        // connection. The probe only reads, because a tool may lack the permission to write.
        heartbeat_.emplace([this] {
            read({}, [](LoadResult const&) {});
            return std::int64_t{1'000'000};
        });
    }
    ~PostgresqlStore() override
    {
        heartbeat_.reset();
        stop();
        // Unlock explicitly, because a successor may start before the server notices the closed
        // connection.
        try {
            if (server_) {
                server_->queue("SELECT pg_advisory_unlock_all()");
                server_->run();
            }
        } catch (PostgresError const&) { // the lock has ended with the session
        }
    }

    std::vector<StoredType> types(StoreUser const&) override
    {
        std::vector<StoredType> found;
        try {
            Pipeline server(url_);
            for (std::string last;; last = found.back().name) {
                server.queue(
                    "SELECT type, key FROM janus_grains WHERE type > $1 AND bytes IS NOT NULL"
                    " ORDER BY type, key LIMIT 1",
                    {last});
                Pipeline::Rows const next = server.run()[0];
                if (next.count() == 0) {
                    return found;
                }
                found.push_back({std::string(next.bytes(0)), {std::string(next.bytes(1))}});
            }
        } catch (PostgresError const&) {
            return found; // the first grain to be loaded will report the error
        }
    }

    std::uint64_t owner() const override { return renewed_owner_; }
    void renew_owner() override { renewed_owner_ = next_owner(renewed_owner_); }
    void stay_on(std::uint64_t timeline) override { wanted_timeline_ = timeline; }
    std::unique_ptr<MemberTable> open_members() override { return open_postgresql_members(url_); }

private:
    void run(Requests requests) override { run(requests, 3); }

    void run(Requests requests, int attempts)
    {
        bool is_sent = false;
        try {
            if (!server_ || owner_ != renewed_owner_) {
                timeline_ = 0;
                begin_session(server_.emplace(url_), owner_ = renewed_owner_);
                wait_for_standbys(*server_, owner_);
            }
            if (wanted_timeline_ != 0 && timeline_ == 0) {
                timeline_ = timeline_of(*server_);
            }
            if (timeline_ != 0 && timeline_ != wanted_timeline_) {
                if (timeline_ < wanted_timeline_) {
                    server_.reset();
                }
                return fail(requests,
                            {fmt::format("store '{}': a standby has taken over.", name())}, false);
            }
            is_sent = true;
            Batch(*server_, owner_).run(requests);
        } catch (PostgresError const& error) {
            bool const is_row_specific = is_sent && concerns_one_row(error);
            if (is_row_specific && requests.size() > 1) {
                run(requests.first(requests.size() / 2));
                return run(requests.subspan(requests.size() / 2));
            }
            if (is_row_specific && error.state.starts_with("40") && attempts > 1) {
                return run(requests, attempts - 1);
            }
            if (!is_row_specific) {
                server_.reset(); // another host may have taken over
            }
            fail(requests, {log_line_for(url_, error), is_row_specific},
                 is_sent && error.state.empty());
        }
    }

    std::string const url_;
    std::uint64_t owner_ = 0; // the owner number that the current session holds
    std::atomic<std::uint64_t> renewed_owner_{0};
    std::uint64_t timeline_ = 0; // the session's timeline, or 0 until it is needed
    std::atomic<std::uint64_t> wanted_timeline_{0};
    std::optional<Pipeline> server_;
    std::optional<WatchThread> heartbeat_;
};

} // namespace

} // namespace janus::detail

std::unique_ptr<janus::Store> janus::open_postgresql_store(std::string const& url)
{
    return std::make_unique<detail::PostgresqlStore>(url);
}
