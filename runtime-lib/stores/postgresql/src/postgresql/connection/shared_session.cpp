#include "postgresql/connection/shared_session.hpp"

namespace janus::detail {

namespace {

// A query or a page of the backfill normally takes far less time.
constexpr Duration max_wait_for_shared_session = milliseconds(250);

// A further session stays open for this long, so that each slow query need not open one.
constexpr Duration extra_session_timeout = seconds(5);

void open_for_views(Session& session, bool has_buckets)
{
    session.open();
    // The backfill repeats whatever a crash has undone, so it does not keep rows locked until a
    // standby has responded. Building an index waits for all older transactions. A generic plan
    // does not know how small a page is, and might start parallel workers for it.
    for (char const* const setting :
         {"SET synchronous_commit = off", "SET lock_timeout = 0", "SET statement_timeout = 0",
          "SET enable_sort = off", "SET enable_bitmapscan = off",
          "SET max_parallel_workers_per_gather = 0"}) {
        session.server().queue(setting);
    }
    if (!has_buckets) { // gives a batch of queries one snapshot without BEGIN and COMMIT
        session.server().queue("SET default_transaction_isolation = 'repeatable read'");
    }
    session.server().run();
}

} // namespace

void SharedSession::Return::operator()(Session* session) const
{
    std::unique_ptr<Session> returned(session);
    LockGuard const guard(lender->lock_);
    --lender->loan_count_;
    if (returned->is_usable()) {
        lender->idle_.push_back({std::move(returned), time_since_boot()});
    }
    lender->schedule_closing();
    lender->changes_.wake_all();
}

// The caller holds the lock.
void SharedSession::schedule_closing()
{
    if (idle_.size() <= 1) {
        return;
    }
    if (!closing_alarm_) {
        closing_alarm_.emplace([] { return time_since_boot().nanoseconds(); },
                               [this] { close_extra_session(); });
    }
    closing_alarm_->set((idle_.front().since + extra_session_timeout).millis() + 1);
}

void SharedSession::close_extra_session()
{
    Idle closed;
    LockGuard const guard(lock_);
    if (idle_.size() + loan_count_ > 1 && !idle_.empty() &&
        time_since_boot() - idle_.front().since >= extra_session_timeout) {
        closed = std::move(idle_.front());
        idle_.erase(idle_.begin());
    }
    schedule_closing();
}

SharedSession::Loan SharedSession::borrow(ViewEngine::TimeLeft const& time_left)
{
    for (bool is_first_attempt = true;; is_first_attempt = false) {
        Loan session = wait_for_session(time_left, is_first_attempt);
        try {
            if (!session->is_usable()) {
                open_for_views(*session, group_->has_buckets);
            }
            return session;
        } catch (PostgresError const& error) {
            PostgresError const explained = session->close_after(error);
            if (!is_first_attempt || !has_other_session()) {
                throw explained;
            }
        }
    }
}

// The session that this returns may be closed.
SharedSession::Loan SharedSession::wait_for_session(ViewEngine::TimeLeft const& time_left,
                                                    bool may_add_session)
{
    constexpr Duration precision = milliseconds(50); // of the two deadlines below
    auto const since = [this] {
        LockGuard const guard(lock_);
        return waiting_since_.insert(waiting_since_.end(), time_since_boot());
    }();
    for (;;) {
        std::uint32_t const epoch = changes_.epoch();
        {
            LockGuard const guard(lock_);
            bool const is_free =
                since == waiting_since_.begin() && (!idle_.empty() || loan_count_ == 0);
            if (is_free ||
                (may_add_session && time_since_boot() - *since >= max_wait_for_shared_session)) {
                waiting_since_.erase(since);
                ++loan_count_;
                if (idle_.empty()) {
                    return {new Session(group_, view_request_timeout), Return{this}};
                }
                Loan session(idle_.back().session.release(), Return{this});
                idle_.pop_back();
                return session;
            }
            if (time_left() <= Duration()) {
                waiting_since_.erase(since);
                throw PostgresError("the connection for queries is busy",
                                    PostgresError::Kind::exhausted,
                                    "Allow one more connection while an index is built.");
            }
        }
        changes_.sleep_for(epoch, precision.nanoseconds() / 1'000);
    }
}

bool SharedSession::has_other_session()
{
    LockGuard const guard(lock_);
    return !idle_.empty() || loan_count_ > 1;
}

} // namespace janus::detail
