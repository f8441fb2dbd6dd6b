#pragma once
// SharedSession lets queries and the backfill use one connection, because a rented server allows
// few. A further connection exists only while slow requests, such as the build of an index, would
// delay the others, and only if the server allows it. Any thread may use it.

#include <list>
#include <memory>
#include <optional>
#include <vector>

#include "postgresql/connection/session.hpp"
#include "seams/threads.hpp"
#include "store/view/view_threads.hpp"

namespace janus::detail {

class SharedSession {
public:
    struct Return {
        SharedSession* lender;
        void operator()(Session* session) const;
    };
    /// Gives the session back when it is destroyed.
    using Loan = std::unique_ptr<Session, Return>;

    explicit SharedSession(std::shared_ptr<SessionGroup> group) : group_(std::move(group)) {}

    /// Blocks until it can lend an open session. Callers are served in order. Throws PostgresError
    /// if no session can be opened, or if no time is left.
    Loan borrow(ViewEngine::TimeLeft const& time_left);

private:
    struct Idle {
        std::unique_ptr<Session> session;
        Duration since;
    };

    Loan wait_for_session(ViewEngine::TimeLeft const& time_left, bool may_add_session);
    bool has_other_session();
    void schedule_closing();
    void close_extra_session();

    std::shared_ptr<SessionGroup> const group_;
    EventCount changes_;
    Lock lock_;
    std::vector<Idle> idle_; // the last one was returned last, and is lent first
    std::size_t loan_count_ = 0;
    std::list<Duration> waiting_since_; // one entry for each caller that waits, the oldest first
    std::optional<AlarmThread> closing_alarm_; // is created with the first extra session
};

} // namespace janus::detail
