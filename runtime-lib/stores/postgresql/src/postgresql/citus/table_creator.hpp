#pragma once
// TableCreator creates the tables of new types on Citus. That involves every worker and can take
// seconds, so it has a thread and a temporary session of its own, and no lane waits for it. Any
// thread may use it.

#include <atomic>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "postgresql/connection/session.hpp"
#include "seams/threads.hpp"

namespace janus::detail {

class TableCreator {
public:
    /// `group` leads to the coordinator. `on_created` is called after each new table.
    TableCreator(std::shared_ptr<SessionGroup> group, std::function<void()> on_created);

    /// Has the type's table created soon. If the last attempt has failed, it throws that attempt's
    /// PostgresError instead, with the kind `refused`, and the next call starts another attempt.
    void request(std::string const& type);
    /// Ends the thread, without waiting for the server.
    void stop();

private:
    void create_wanted();
    std::optional<std::string> next_wanted();

    std::shared_ptr<SessionGroup> const group_;
    std::function<void()> const on_created_;
    std::atomic<bool> is_stopping_{false};
    Lock lock_;
    std::set<std::string> wanted_; // includes the type whose table is being created
    std::map<std::string, PostgresError> failures_;
    AlarmThread thread_{[] { return time_since_boot().nanoseconds(); },
                        [this] { create_wanted(); }};
};

} // namespace janus::detail
