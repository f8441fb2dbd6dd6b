#include "sql/stand_ins.hpp"

#include "sql/errors.hpp"
#include "task/until.hpp"

namespace janus::detail {

namespace {

class StandInSession final : public SqlSession {
public:
    StandInSession(SqlStandIn stand_in, SqlOptions options)
        : stand_in_(std::move(stand_in)), options_(options)
    {}

    Task<SqlRows> run(SqlStatement statement) override
    {
        // A real statement always waits, so that other actors run and a grain may commit.
        auto travelling = until([] { return false; }, deadline_in(1), WaitsFor::io);
        co_await travelling;
        Deadline const deadline = deadline_in(options_.timeout.millis());
        auto running = stand_in_(statement);
        Result<SqlRows, Error> const result = co_await running;
        if (deadline_in(0) > deadline) {
            throw lost_sql_reply(
                may_commit(statement, options_),
                fmt::format("the stand-in has taken more than {} ms", options_.timeout.millis()));
        }
        if (result.is_ok()) {
            co_return result->table != nullptr ? *result : sql_changed(0);
        }
        if (SqlError const* const error = result.error().as<SqlError>()) {
            throw *error;
        }
        throw sql_error<SqlError::Unavailable>("the stand-in has failed with {}",
                                               result.error().shown().view());
    }

private:
    SqlStandIn const stand_in_;
    SqlOptions const options_;
};

class StandInSource final : public SqlSource {
public:
    explicit StandInSource(SqlStandIn stand_in) : stand_in_(std::move(stand_in)) {}

    Task<std::unique_ptr<SqlSession>> acquire(SqlOptions options) override
    {
        co_return std::make_unique<StandInSession>(stand_in_, options);
    }

private:
    SqlStandIn const stand_in_;
};

} // namespace

std::shared_ptr<SqlStandIns> SqlStandIns::of(Executor const* simulation)
{
    if (simulation == nullptr) {
        return std::make_shared<SqlStandIns>();
    }
    static Lock lock;
    static std::map<Executor const*, std::weak_ptr<SqlStandIns>> shared;
    LockGuard const guard(lock);
    std::erase_if(shared, [](auto const& entry) { return entry.second.expired(); });
    std::shared_ptr<SqlStandIns> found = shared[simulation].lock();
    if (found == nullptr) {
        shared[simulation] = found = std::make_shared<SqlStandIns>();
    }
    return found;
}

void SqlStandIns::set(SqlAddress const& address, std::shared_ptr<SqlSource> source)
{
    LockGuard const guard(lock_);
    sources_[address].swap(source);
}

std::shared_ptr<SqlSource> SqlStandIns::find(SqlAddress const& address)
{
    LockGuard const guard(lock_);
    auto const found = sources_.find(address);
    return found != sources_.end() ? found->second : nullptr;
}

std::shared_ptr<SqlSource> source_of_stand_in(SqlStandIn stand_in)
{
    return std::make_shared<StandInSource>(std::move(stand_in));
}

} // namespace janus::detail
