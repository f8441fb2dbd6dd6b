#include "postgresql/citus/table_creator.hpp"

#include <fmt/format.h>

#include "postgresql/type_tables.hpp"

namespace janus::detail {

namespace {

// This is enough for the largest number of shards.
constexpr Duration creation_timeout = seconds(120);

} // namespace

TableCreator::TableCreator(std::shared_ptr<SessionGroup> group, std::function<void()> on_created)
    : group_(std::move(group)), on_created_(std::move(on_created))
{}

void TableCreator::request(std::string const& type)
{
    LockGuard const guard(lock_);
    if (auto const failure = failures_.extract(type)) {
        throw failure.mapped();
    }
    if (wanted_.insert(type).second) {
        thread_.set(time_since_boot().millis());
    }
}

void TableCreator::stop()
{
    is_stopping_ = true;
    thread_.stop();
}

std::optional<std::string> TableCreator::next_wanted()
{
    LockGuard const guard(lock_);
    return wanted_.empty() || is_stopping_ ? std::nullopt : std::optional(*wanted_.begin());
}

// The session may wait for other programs that create tables, because no grain of an existing type
// waits for the session or for its locks.
void TableCreator::create_wanted()
{
    constexpr Duration connect_timeout = seconds(5);
    while (std::optional<std::string> const type = next_wanted()) {
        try {
            Session session(group_, connect_timeout);
            session.open();
            Pipeline& server = session.server();
            server.set_limits({creation_timeout, [this] { return is_stopping_.load(); }});
            server.queue("SET lock_timeout = 0");
            server.queue(
                fmt::format("SET statement_timeout = {}", creation_timeout.millis()).c_str());
            server.run();
            create_type_table(server, *type);
        } catch (PostgresError const& error) {
            LockGuard const guard(lock_);
            wanted_.erase(*type);
            failures_.emplace(*type,
                              error.as(PostgresError::Kind::refused,
                                       fmt::format("cannot create the table of {}: ", *type)));
            continue;
        }
        on_created_();
        LockGuard const guard(lock_);
        wanted_.erase(*type);
    }
}

} // namespace janus::detail
