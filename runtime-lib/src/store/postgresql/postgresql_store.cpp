// The store in a PostgreSQL server: each batch is one transaction on one connection, which is made
// anew when it is lost.

#include <algorithm>
#include <optional>
#include <set>

#include "seams/threads.hpp"
#include "store/batching_store.hpp"
#include "store/postgresql/postgresql_members.hpp"
#include "store/postgresql/schema.hpp"
#include "store/postgresql/server_fault.hpp"

namespace janus::detail {

namespace {

// Others in its batch may well succeed: a deadlock (40), a key too long (54), a constraint (23), a
// damaged page (XX).
bool is_of_one_row(PostgresError const& error)
{
    std::string const kind = error.state.substr(0, 2);
    return kind == "40" || kind == "54" || kind == "23" || kind == "XX";
}

StoreRow row_in(Pipeline::Rows const& found)
{
    if (found.count() == 0) {
        return {};
    }
    return {.has_state = !found.is_null(7),
            .bytes = std::string(found.bytes(7)),
            .etag = found.number(1),
            .epoch = found.number(2),
            .write_id = found.number(3),
            .stored_at = static_cast<std::int64_t>(found.number(5)),
            .revision = static_cast<std::uint32_t>(found.number(4)),
            .checksum = found.number(6),
            .next_reminder = static_cast<std::int64_t>(found.number(8)),
            .owner = found.number(0)};
}

ListResult keys_in(Pipeline::Rows const& rows)
{
    ListResult found{StoreStatus::done};
    for (int i = 0; i < rows.count(); ++i) {
        found.keys.push_back({std::string(rows.bytes(0, i)), std::string(rows.bytes(1, i))});
    }
    return found;
}

class PostgresqlStore final : public BatchingStore {
public:
    // With its changes a state may take twice as much, and no value exceeds 1 GB.
    explicit PostgresqlStore(std::string const& url)
        : BatchingStore(shown_url(url), std::size_t{256} << 20), url_(url)
    {
        auto const refuse = [this](std::string const& why, std::string const& remedy) {
            throw StoreError("cannot use store '" + name() + "': " + why + "\n" + remedy);
        };
        try {
            refuse_swapping(server_.emplace(url), url);
            if (create_tables(*server_) > postgresql_format) {
                refuse("it was written by a newer Janus",
                       "It was not changed. Build the program with that Janus.");
            }
            renewed_owner_ = owner_ = new_owner(*server_);
            begin_session(*server_, owner_);
        } catch (PostgresError const& error) {
            refuse(cause_of(error, url), remedy_for(error));
        }
        start();
        // Without a session this process counts as dead, so an idle one must notice the loss too.
        heartbeat_.emplace([this] {
            release({});
            return std::int64_t{1'000'000};
        });
    }
    ~PostgresqlStore() override
    {
        heartbeat_.reset();
        stop();
        // The server takes a moment to notice a closed connection; a successor may be faster.
        try {
            if (server_) {
                server_->queue("SELECT pg_advisory_unlock_all()");
                server_->run();
            }
        } catch (PostgresError const&) { // then the lock is gone anyway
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
            return found; // the first grain will hear of it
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
                return fail(requests, {"store '" + name() + "': a standby has taken over."}, false);
            }
            is_sent = true;
            run_in_pipeline(requests);
        } catch (PostgresError const& error) {
            bool const of_row = is_sent && is_of_one_row(error);
            if (of_row && requests.size() > 1) {
                run(requests.first(requests.size() / 2));
                return run(requests.subspan(requests.size() / 2));
            }
            if (of_row && error.state.starts_with("40") && attempts > 1) {
                return run(requests, attempts - 1);
            }
            if (!of_row) {
                server_.reset(); // another host may have taken over
            }
            fail(requests, {line_about(url_, error), of_row}, is_sent && error.state.empty());
        }
    }

    void run_in_pipeline(Requests requests)
    {
        Requests const together = plain_commits_first(requests);
        Requests const others = requests.subspan(together.size());
        std::for_each(others.begin(), others.end(), [this](Request& one) { queue(one); });
        if (!together.empty()) {
            queue_together(together);
        }
        std::vector<Pipeline::Rows> const results = server_->run();
        take_results(others, results);
        for (Request& one : together) {
            one.commit_result = {StoreStatus::conflict, one.write.expect_etag};
        }
        for (int row = 0; !together.empty() && row < results.back().count(); ++row) {
            CommitResult& written = together[results.back().number(0, row) - 1].commit_result;
            written = {StoreStatus::done, written.etag + 1};
        }
    }

    // Those that one statement can write, which costs the server far less than one for each.
    static Requests plain_commits_first(Requests requests)
    {
        constexpr std::size_t fewest = 8;
        std::set<std::pair<std::string_view, std::string_view>> keys;
        bool const has_order =
            requests.size() < fewest ||
            std::any_of(requests.begin(), requests.end(), [&](Request const& one) {
                return one.listed || !keys.emplace(one.write.key.type, one.write.key.key).second;
            });
        auto const is_plain = [](Request const& one) {
            return one.committed && !one.write.appends && !one.write.restores &&
                   one.write.bytes.size() < large_value;
        };
        return has_order ? Requests()
                         : Requests(requests.begin(),
                                    std::partition(requests.begin(), requests.end(), is_plain));
    }

    void queue_together(Requests commits)
    {
        using Array = Pipeline::Array;
        Array types(Array::text), keys(Array::bytea), bytes(Array::bytea);
        Array etags, epochs, ids, revisions, times, checksums, reminders;
        for (Request const& one : commits) {
            StoreWrite const& write = one.write;
            types.add(write.key.type);
            keys.add(write.key.key);
            etags.add(write.expect_etag);
            epochs.add(write.epoch);
            ids.add(write.write_id);
            revisions.add(write.revision);
            times.add(static_cast<std::uint64_t>(write.stored_at));
            checksums.add(write.checksum);
            bytes.add(write.erase ? Pipeline::Value(nullptr) : write.bytes);
            reminders.add(static_cast<std::uint64_t>(write.next_reminder));
        }
        server_->queue_prepared("replace_all", {types, keys, owner_, etags, epochs, ids, revisions,
                                                times, checksums, bytes, reminders});
    }

    void queue(Request const& request)
    {
        StoreWrite const& write = request.write;
        auto const& [type, key] = write.key;
        auto const reminder = static_cast<std::uint64_t>(write.next_reminder);
        switch (request.call) {
        case Call::read:
            return server_->queue_prepared("read", {type, key, std::uint64_t{}});
        case Call::locate:
            return server_->queue_prepared("read", {type, key, owner_});
        case Call::claim:
            server_->queue_prepared("claim", {type, key, request.to, request.from, write.epoch,
                                              std::uint64_t{request.spares_living}});
            return server_->queue_prepared("read", {type, key, owner_});
        case Call::load:
            server_->queue_prepared("adopt", {type, key, owner_});
            return server_->queue_prepared("read", {type, key, owner_});
        case Call::commit:
            return server_->queue_prepared(
                write.restores  ? "restore"
                : write.appends ? "append"
                                : "replace",
                {type, key, owner_, write.expect_etag, write.epoch, write.write_id, write.revision,
                 static_cast<std::uint64_t>(write.stored_at), write.checksum,
                 write.erase ? Pipeline::Value(nullptr) : write.bytes, reminder});
        case Call::release:
            return server_->queue_prepared("release", {type, key, owner_});
        case Call::list:
            return server_->queue_prepared("list", {type, key, request.limit});
        case Call::due:
            return server_->queue_prepared("due", {request.from, reminder, request.limit});
        }
    }

    void take_results(Requests requests, std::vector<Pipeline::Rows> const& results) const
    {
        auto next = results.begin();
        for (Request& request : requests) {
            Pipeline::Rows const& first = *next++;
            bool const written = first.count() == 1;
            StoreStatus const status = written ? StoreStatus::done : StoreStatus::conflict;
            LoadResult& loaded = request.load_result;
            switch (request.call) {
            case Call::read:
            case Call::locate:
                loaded = {StoreStatus::done, row_in(first)};
                break;
            case Call::claim:
                loaded = {status, row_in(*next++)};
                if (request.spares_living && request.from != 0 &&
                    loaded.row.owner == request.from) {
                    loaded = {StoreStatus::elsewhere, {}, process_of(request.from)};
                }
                break;
            case Call::load:
                loaded = {StoreStatus::done, row_in(*next++)};
                if (loaded.row.owner != owner_) {
                    loaded = {StoreStatus::elsewhere, {}, process_of(loaded.row.owner)};
                }
                break;
            case Call::commit:
                request.commit_result = {status, request.write.expect_etag + (written ? 1 : 0)};
                break;
            case Call::release:
                break;
            case Call::list:
                request.list_result = keys_in(first);
                break;
            case Call::due:
                request.list_result = keys_in(first);
                request.list_result.last_due = static_cast<std::int64_t>(
                    first.count() == 0 ? 0 : first.number(2, first.count() - 1));
                break;
            }
        }
    }

    std::string const url_;
    std::uint64_t owner_ = 0; // of the session
    std::atomic<std::uint64_t> renewed_owner_{0};
    std::uint64_t timeline_ = 0; // of the session, once that matters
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
