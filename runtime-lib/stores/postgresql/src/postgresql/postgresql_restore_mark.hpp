#pragma once
// A PostgreSQL store has the mark of an unfinished restore in `janus_format`. On Citus, that is a
// reference table, so each worker has a copy.

#include "postgresql/connection/session.hpp"
#include "store/store_engine.hpp"

namespace janus::detail {

/// Throws StoreError or PostgresError if `janusc state restore` or `pg_restore` has not finished.
/// The store must have the present format.
void require_whole_store(Pipeline& server, std::string_view name);
/// Queues a statement that fails its transaction while the store has the mark.
void queue_restore_guard(Pipeline& server);
/// Returns whether that statement has caused the error.
bool is_from_restore_guard(PostgresError const& error);

/// Opens a session for each call. One thread at a time may use it.
class PostgresqlMarking final : public RestoreMarking {
public:
    explicit PostgresqlMarking(std::shared_ptr<SessionGroup> group) : group_(std::move(group)) {}

    RestoreMark read_restore_mark() override;
    /// Also throws if the server has failed over since the first call, because the promoted standby
    /// may lack rows that the restore has written.
    RestoreMark replace_restore_mark(RestoreMark expected, RestoreMark wanted) override;

private:
    void open(Session& session);

    std::shared_ptr<SessionGroup> const group_;
    std::optional<std::uint64_t> timeline_;
};

} // namespace janus::detail
