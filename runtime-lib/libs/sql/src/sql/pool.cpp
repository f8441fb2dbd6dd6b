// The pool of SQL connections. A Slot is a connection with its thread. A Loan waits for a slot,
// runs statements on it, and returns it clean even if its actor is cancelled or killed.
#include "sql/pool.hpp"

#include <optional>
#include <system_error>

#include "seams/threads.hpp"
#include "sql/connection.hpp"
#include "task/until.hpp"

namespace janus::detail {

namespace {

// This many waiting statements take a few megabytes, and at least a tenth of a second to run.
constexpr std::size_t max_waiting_statements = 10'000;
// The database enforces the timeout itself, because only its reply shows that a statement has had
// no effect. The client waits this much longer for that reply.
constexpr Duration sql_reply_grace = seconds(1);

} // namespace

/// A connection, and the thread for its blocking calls. In the shared blocking pool, the statements
/// that wait for a lock could keep the lock's holder from getting a thread.
class SqlPool::Slot {
public:
    Slot(std::shared_ptr<SqlConnection> connection, bool is_simulated)
        : connection_(std::move(connection))
    {
        if (!is_simulated) {
            thread_.emplace([this] { return run_jobs(); });
        }
    }

    SqlConnection& connection() { return *connection_; }

    /// Runs `job` after the earlier jobs.
    void post(std::function<void()> job)
    {
        if (!thread_) {
            job();
            return;
        }
        LockGuard const guard(lock_);
        jobs_.push_back(std::move(job));
        thread_->notify();
    }

private:
    bool run_jobs()
    {
        lock_.lock();
        std::vector<std::function<void()>> const jobs = std::exchange(jobs_, {});
        lock_.unlock();
        for (auto const& job : jobs) {
            job();
        }
        return !jobs.empty();
    }

    std::shared_ptr<SqlConnection> const connection_;
    Lock lock_;
    std::vector<std::function<void()>> jobs_;
    std::optional<WorkThread> thread_;
};

/// One actor's place in the queue, and then its use of a slot.
class SqlPool::Loan final : public SqlSession {
public:
    Loan(std::shared_ptr<SqlPool> pool, SqlOptions options)
        : pool_(std::move(pool)), options_(options)
    {}

    ~Loan() override
    {
        pool_->withdraw(*this);
        Slot* const own = slot.load();
        if (own != nullptr && state_ == State::idle) {
            pool_->release(*own);
        } else if (own != nullptr) {
            own->connection().is_abandoned = true;
            own->post([own, pool = pool_.get()] {
                own->connection().is_abandoned = false;
                own->connection().reset();
                pool->release(*own);
            });
        }
    }

    Task<> connect()
    {
        Completion<Option<SqlError>> const opening;
        state_ = State::busy;
        slot.load()->post([own = slot.load(), done = opening.callback()] {
            try {
                own->connection().open();
                done(none);
            } catch (SqlError const& error) {
                done(error);
            }
        });
        Task<bool> waiting = opening.wait(reply_deadline(), WaitsFor::io);
        bool const has_ended = co_await waiting;
        if (!has_ended) {
            throw sql_error<SqlError::Unavailable>(
                "the database has not accepted a connection within {} ms",
                options_.timeout.millis());
        }
        state_ = State::idle;
        if (opening.result().is_some()) {
            throw *opening.result();
        }
    }

    Task<SqlRows> run(SqlStatement statement) override
    {
        if (state_ == State::busy) {
            throw lost_sql_reply(/*may_commit=*/false,
                                 "the database has not responded to an earlier statement");
        }
        slot.load()->connection().user_options = options_;
        Completion<SqlOutcome> const running;
        state_ = State::busy;
        if (Slot* const own = slot; own->connection().start(statement, running.callback())) {
            own->post([own] { own->connection().finish(); });
        }
        Task<bool> waiting = running.wait(reply_deadline(), WaitsFor::io);
        bool const has_ended = co_await waiting;
        if (!has_ended) {
            throw lost_sql_reply(may_commit(statement, options_),
                                 fmt::format("the database has not responded within {} ms",
                                             options_.timeout.millis()));
        }
        SqlOutcome& outcome = running.result();
        state_ = outcome.is_in_transaction ? State::in_transaction : State::idle;
        if (outcome.result.is_ok()) {
            co_return *std::move(outcome.result);
        }
        throw outcome.result.error();
    }

    // The pool changes these under its lock.
    Cell& waiter = current_cell();
    std::optional<std::list<Loan*>::iterator> place_in_queue;
    std::atomic<Slot*> slot{nullptr};

private:
    enum class State : std::uint8_t { idle, busy, in_transaction };

    Deadline reply_deadline() const
    {
        return deadline_in((options_.timeout + sql_reply_grace).millis());
    }

    std::shared_ptr<SqlPool> const pool_;
    SqlOptions const options_;
    State state_ = State::idle;
};

SqlPool::SqlPool(SqlConnector connector, std::int64_t max_connections, bool is_simulated)
    : connector_(std::move(connector)), max_connections_(max_connections),
      is_simulated_(is_simulated)
{}

SqlPool::~SqlPool() = default;

Task<std::unique_ptr<SqlSession>> SqlPool::acquire(SqlOptions options)
{
    auto loan =
        std::make_unique<Loan>(std::static_pointer_cast<SqlPool>(shared_from_this()), options);
    request_slot(*loan);
    // This wait also keeps a cancelled task from starting a statement.
    auto waiting = until([&] { return loan->slot.load() != nullptr; },
                         deadline_in(options.timeout.millis()), WaitsFor::io);
    bool const has_slot = co_await waiting;
    if (!has_slot) {
        throw sql_error<SqlError::Overloaded>(
            "no connection of the pool, which has {}, became free within {} ms", max_connections_,
            options.timeout.millis());
    }
    if (!loan->slot.load()->connection().is_open()) {
        Task<> connecting = loan->connect();
        co_await connecting;
    }
    co_return std::move(loan);
}

bool SqlPool::is_idle()
{
    LockGuard const guard(lock_);
    return free_.size() == slots_.size();
}

void SqlPool::request_slot(Loan& loan)
try {
    LockGuard const guard(lock_);
    if (!free_.empty()) {
        loan.slot = free_.back();
        free_.pop_back();
    } else if (std::ssize(slots_) < max_connections_) {
        loan.slot = slots_.emplace_back(std::make_unique<Slot>(connector_(), is_simulated_)).get();
    } else if (waiting_.size() < max_waiting_statements) {
        loan.place_in_queue = waiting_.insert(waiting_.end(), &loan);
    } else {
        throw sql_error<SqlError::Overloaded>("{} statements are already waiting for a connection",
                                              waiting_.size());
    }
} catch (std::system_error const& error) {
    throw sql_error<SqlError::Overloaded>("cannot start a thread for a connection: {}",
                                          error.what());
}

void SqlPool::withdraw(Loan& loan)
{
    LockGuard const guard(lock_);
    if (loan.place_in_queue) {
        waiting_.erase(*loan.place_in_queue);
    }
}

// The waiter cannot end before it is woken, because its loan needs the lock to end.
void SqlPool::release(Slot& slot)
{
    LockGuard const guard(lock_);
    if (waiting_.empty()) {
        free_.push_back(&slot);
        return;
    }
    Loan& next = *waiting_.front();
    waiting_.pop_front();
    next.place_in_queue.reset();
    next.slot = &slot;
    wake(next.waiter);
}

} // namespace janus::detail
