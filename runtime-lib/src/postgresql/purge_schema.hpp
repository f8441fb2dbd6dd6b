#pragma once
// PurgeSchema adds the column and the index for the purge to a store of an older Janus. The store
// works without them, because the index can take long, and the role may not own the table.
// Any thread may use it.

#include <atomic>
#include <memory>
#include <optional>

#include "postgresql/connection/session.hpp"
#include "seams/threads.hpp"

namespace janus::detail {

/// Queues the statements that add both to a new table.
void queue_purge_schema(Pipeline& server);

class PurgeSchema {
public:
    enum class Level : std::uint8_t { nothing, column, index };

    explicit PurgeSchema(std::shared_ptr<SessionGroup> group) : group_(std::move(group)) {}
    ~PurgeSchema() { is_closing_ = true; }

    Level level() const { return level_; }
    /// Finds out what the server has. Throws PostgresError.
    void check(Pipeline& server);
    /// Tries to add the column at once, and adds the rest in the background. Call it at most once.
    void begin_upgrade();

private:
    void try_upgrade(Level wanted);
    void build_index(Pipeline& server);
    void warn_once(PostgresError const& error);

    std::shared_ptr<SessionGroup> const group_;
    std::atomic<Level> level_{Level::nothing};
    std::atomic<bool> is_closing_{false};
    bool has_warned_ = false;
    std::optional<AlarmThread> thread_;
};

} // namespace janus::detail
