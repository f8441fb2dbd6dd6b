// Tests how the database stores run many queries at once.

#include <catch2.hpp>

#include <latch>
#include <thread>

#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "../postgresql/postgresql_clients.hpp"
#include "postgresql/schema.hpp"
#include "sample_view.hpp"
#include "store/view/view_threads.hpp"

namespace sample_view {

namespace {

using postgresql_clients::is_pending;
using postgresql_clients::Person;

// Forwards connections to a server, and counts what the client sends on the newest one.
class CountingProxy {
public:
    struct Counts {
        int round_trips = 0;
        int statements = 0;
        int parsed = 0;
    };

    explicit CountingProxy(PostgresqlServer const& server) : target_(server.host())
    {
        sockaddr_un const address = address_in(folder_.file(""));
        REQUIRE(::bind(listener_, reinterpret_cast<sockaddr const*>(&address), sizeof address) ==
                0);
        REQUIRE(::listen(listener_, 8) == 0);
        thread_ = std::thread([this] { serve(); });
    }
    ~CountingProxy()
    {
        is_closing_ = true;
        thread_.join();
        for (pollfd const& socket : sockets_) {
            ::close(socket.fd);
        }
    }

    std::string url() const { return "postgresql:///postgres?user=janus&host=" + folder_.file(""); }
    // Forwards nothing until the result is destroyed.
    std::unique_lock<std::mutex> hold() { return std::unique_lock(mutex_); }
    Counts take_counts()
    {
        std::lock_guard const guard(mutex_);
        return std::exchange(counts_, {});
    }

private:
    static sockaddr_un address_in(std::string const& folder)
    {
        sockaddr_un address{};
        address.sun_family = AF_UNIX;
        (folder + ".s.PGSQL.5432").copy(address.sun_path, sizeof address.sun_path - 1);
        return address;
    }

    // The listener comes first in `sockets_`. Each client is followed by its server.
    void serve()
    {
        while (!is_closing_) {
            ::poll(sockets_.data(), sockets_.size(), 50);
            std::lock_guard const guard(mutex_);
            for (std::size_t i = 1; i < sockets_.size(); ++i) {
                if (sockets_[i].revents != 0 && sockets_[i].fd >= 0) {
                    forward(i, i % 2 == 1 ? i + 1 : i - 1);
                }
            }
            if (sockets_[0].revents != 0) {
                sockaddr_un const address = address_in(target_);
                sockets_.push_back({::accept(listener_, nullptr, nullptr), POLLIN, 0});
                sockets_.push_back({::socket(AF_UNIX, SOCK_STREAM, 0), POLLIN, 0});
                (void)::connect(sockets_.back().fd, reinterpret_cast<sockaddr const*>(&address),
                                sizeof address);
                unparsed_ = "?"; // the first message has no type
            }
        }
    }

    void forward(std::size_t from, std::size_t to)
    {
        std::array<char, 16'384> buffer;
        ssize_t const size = ::recv(sockets_[from].fd, buffer.data(), buffer.size(), 0);
        if (size <= 0) {
            ::close(std::exchange(sockets_[from].fd, -1));
            ::close(std::exchange(sockets_[to].fd, -1));
            return;
        }
        if (from == sockets_.size() - 2) {
            count({buffer.data(), static_cast<std::size_t>(size)});
        }
        ::send(sockets_[to].fd, buffer.data(), static_cast<std::size_t>(size), MSG_NOSIGNAL);
    }

    // A message is its type, its length and its content. The server responds after each Sync.
    void count(std::string_view bytes)
    {
        for (unparsed_ += bytes; unparsed_.size() >= 5;) {
            std::size_t length = 0;
            for (char const byte : unparsed_.substr(1, 4)) {
                length = length << 8 | static_cast<unsigned char>(byte);
            }
            if (unparsed_.size() <= length) {
                return;
            }
            counts_.round_trips += unparsed_[0] == 'S' ? 1 : 0;
            counts_.statements += unparsed_[0] == 'E' ? 1 : 0;
            counts_.parsed += unparsed_[0] == 'P' ? 1 : 0;
            unparsed_.erase(0, 1 + length);
        }
    }

    TemporaryFolder const folder_;
    std::string const target_;
    int const listener_ = ::socket(AF_UNIX, SOCK_STREAM, 0);
    std::vector<pollfd> sockets_{{listener_, POLLIN, 0}};
    std::mutex mutex_;
    std::string unparsed_;
    Counts counts_;
    std::atomic<bool> is_closing_{false};
    std::thread thread_;
};

constexpr janus::GrainView loans{"bank.Loan", "", 1, account_columns, account_indexes};

ViewRequest with_balance(std::int64_t value, std::size_t limit = 10)
{
    return {accounts, SelectPage{.index = index_by(balance), .equals = value, .limit = limit}};
}

std::string only_key_of(std::future<ViewResult> query)
{
    ViewResult const result = store_calls::wait_for(std::move(query));
    return result.rows.size() == 1 ? result.rows[0].key : "failed: " + result.failure.text;
}

// Treats the queries by `city` as slow until `release` is open, and finds no rows.
struct ScriptedEngine final : ViewEngine {
    ScriptedEngine(std::latch& latch, std::atomic<int>& count) : release(latch), cancelled(count) {}

    static bool is_slow(ViewRequest const& request)
    {
        return std::get<SelectPage>(request.operation).index == index_by(city);
    }
    ViewResult run(ViewRequest const& request, TimeLeft const&) override
    {
        if (is_slow(request)) {
            release.wait();
        }
        return {StoreStatus::done};
    }
    std::vector<ViewResult> run_batch(Batch queries, TimeLeft const&) override
    {
        std::vector<ViewResult> results;
        for (ViewRequest const* const query : queries) {
            if (is_slow(*query) && !release.try_wait()) {
                ++cancelled;
                break;
            }
            results.push_back({StoreStatus::done});
        }
        return results;
    }

    std::latch& release;
    std::atomic<int>& cancelled;
};

} // namespace

TEST_CASE("16 queries at once take two round trips, and are not parsed again", "[store][query]")
{
    PostgresqlServer const server;
    CountingProxy proxy(server);
    auto const store = janus::open_store(proxy.url(), "test");
    update_schema(*store);
    for (std::int64_t i = 0; i < 16; ++i) {
        put(*store, std::to_string(i), {{balance, i}, {since, i}});
    }
    auto const run_at_once = [&](std::int64_t count) {
        proxy.take_counts();
        std::vector<std::future<ViewResult>> queries;
        for (auto const held = proxy.hold(); std::ssize(queries) < count;) {
            std::int64_t const i = std::ssize(queries);
            SelectPage const page{
                index_by(i % 2 == 0 ? balance : since), i, {}, {}, false, queries.size() + 1};
            queries.push_back(start_request(*store, {accounts, page}));
        }
        for (std::size_t i = 0; i < queries.size(); ++i) {
            CHECK(only_key_of(std::move(queries[i])) == std::to_string(i));
        }
        return proxy.take_counts();
    };
    // A busy machine can make a statement so slow that it is repeated outside its batch.
    auto const best_of_five = [&](std::int64_t count) {
        std::vector<CountingProxy::Counts> attempts(5);
        std::ranges::generate(attempts, [&] { return run_at_once(count); });
        return std::ranges::min(attempts, {}, [](CountingProxy::Counts const& one) {
            return std::tuple(one.parsed, one.round_trips, one.statements);
        });
    };
    CountingProxy::Counts const many = best_of_five(16);
    CHECK((many.round_trips == 1 || many.round_trips == 2));
    CHECK(many.parsed == 0);
    CountingProxy::Counts const lone = best_of_five(1);
    CHECK(lone.round_trips == 1);
    CHECK(lone.statements == 3);

    keys_from(*store, {accounts, FindBacklogs{{accounts, loans}}});
    proxy.take_counts();
    keys_from(*store, {accounts, FindBacklogs{{accounts, loans}}});
    CHECK(proxy.take_counts().statements == 2);
}

TEST_CASE("a query that waits or fails in the server spares the others", "[store][query]")
{
    PostgresqlServer const server;
    auto const store = server.open();
    put(*store, "ann", {{balance, std::int64_t{1}}, {city, std::string("Oslo")}});
    ViewRequest const all_loans{loans, SelectPage{.index = index_by(balance), .limit = 10}};
    keys_from(*store, all_loans);
    Person person(server.url());
    person.sql(
        R"(UPDATE janus_grains SET indexed_fields = indexed_fields || '{"since:time:1":"x"}')"
        " WHERE key = 'ann'");
    person.begin("LOCK " + table_of_type(loans.type));
    std::vector<std::future<ViewResult>> waiting, failing, others;
    for (int i = 0; i < 20; ++i) {
        waiting.push_back(start_request(*store, all_loans));
        others.push_back(start_request(*store, with_balance(1)));
        if (i % 10 == 0) {
            failing.push_back(start_request(*store, all_by(since)));
        }
    }
    for (std::future<ViewResult>& query : others) {
        CHECK(only_key_of(std::move(query)) == "ann");
    }
    CHECK(std::ranges::all_of(waiting, is_pending<ViewResult>));
    person.sql("ROLLBACK");
    for (std::future<ViewResult>& query : waiting) {
        CHECK(store_calls::wait_for(std::move(query)).status == StoreStatus::done);
    }
    for (std::future<ViewResult>& query : failing) {
        CHECK_THAT(only_key_of(std::move(query)), Catch::Matchers::ContainsSubstring("bigint"));
    }

    // The prepared statements outlast a change of the schema, and the loss of their sessions.
    put(*store, "ann", {{balance, std::int64_t{2}}});
    update_schema(*store);
    CHECK(keys_from(*store, with_balance(2)) == "ann ");
    person.sql("SELECT count(pg_terminate_backend(pid, 30000)) FROM pg_stat_activity"
               " WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()");
    for (int session = 0; session < 3; ++session) {
        try_request(*store, with_balance(2));
    }
    CHECK(keys_from(*store, with_balance(2)) == "ann ");
}

TEST_CASE("a flood of slow queries delays one batch, and refuses no other query", "[query]")
{
    std::latch release(1);
    std::atomic<int> cancelled{0};
    std::atomic<std::size_t> succeeded{0};
    std::atomic<std::size_t> refused{0};
    {
        ViewThreads threads([&] { return std::make_unique<ScriptedEngine>(release, cancelled); });
        for (std::size_t i = 0; i < ViewThreads::max_waiting + 1; ++i) {
            threads.submit(all_by(city), [&](ViewResult const& result) {
                succeeded += result.status == StoreStatus::done ? 1 : 0;
                refused += result.refusal == ViewResult::Refusal::overloaded ? 1 : 0;
            });
        }
        for (std::size_t const limit : {std::size_t{1}, ViewThreads::max_batched_limit + 1}) {
            auto const result = std::make_shared<std::promise<StoreStatus>>();
            threads.submit(with_balance(1, limit),
                           [result](ViewResult const& found) { result->set_value(found.status); });
            CHECK(result->get_future().get() == StoreStatus::done);
        }
        CHECK(succeeded == 0);
        release.count_down();
    }
    CHECK(cancelled == 1);
    CHECK(refused == 1);
    CHECK(succeeded == ViewThreads::max_waiting);
}

TEST_CASE("a batch that outlasts its oldest query fails no younger one", "[query][timeout]")
{
    using janus::Duration;
    using RunBatch = std::function<ViewResult(ViewEngine::TimeLeft const&)>;
    struct Engine final : ViewEngine {
        explicit Engine(RunBatch const& script_) : script(script_) {}
        ViewResult run(ViewRequest const&, TimeLeft const&) override { return {StoreStatus::done}; }
        std::vector<ViewResult> run_batch(Batch queries, TimeLeft const& time_left) override
        {
            return std::vector(queries.size(), script(time_left));
        }
        RunBatch const& script;
    };
    std::promise<ViewResult> older, younger;
    RunBatch script;
    ViewThreads threads([&] { return std::make_unique<Engine>(script); });
    script = [&, is_first = true](ViewEngine::TimeLeft const& time_left) mutable -> ViewResult {
        auto const work_until = [&](Duration left) {
            while (time_left() > left) {
                ::poll(nullptr, 0, 10);
            }
        };
        if (!std::exchange(is_first, false)) {
            work_until(Duration());
            return {.failure = {"the server has not responded in time"}};
        }
        threads.submit(all_by(city), [&](ViewResult const& found) { older.set_value(found); });
        work_until(janus::seconds(2));
        threads.submit(all_by(city), [&](ViewResult const& found) { younger.set_value(found); });
        return {StoreStatus::done};
    };
    threads.submit(all_by(city), [](ViewResult const&) {});
    CHECK(older.get_future().get().refusal == ViewResult::Refusal::timed_out);
    CHECK(younger.get_future().get().status == StoreStatus::done);
}

} // namespace sample_view
