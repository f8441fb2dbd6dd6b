#include "postgresql/connection/shared_session.hpp"

namespace janus::detail {

namespace {

// A query or a page of the backfill normally takes far less time.
constexpr Duration max_wait_for_shared_session = milliseconds(250);

void open_for_views(Session& session)
{
    session.open();
    // The backfill repeats whatever a crash has undone, so it does not keep rows locked until a
    // standby has responded. Building an index waits for all older transactions.
    for (char const* const setting :
         {"SET synchronous_commit = off", "SET lock_timeout = 0", "SET statement_timeout = 0",
          "SET enable_sort = off", "SET enable_bitmapscan = off"}) {
        session.server().queue(setting);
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
        lender->idle_.swap(returned);
    }
    lender->changes_.wake_all();
}

SharedSession::Loan SharedSession::borrow(ViewEngine::TimeLeft const& time_left)
{
    for (bool is_first_attempt = true;; is_first_attempt = false) {
        Loan session = wait_for_session(time_left, is_first_attempt);
        try {
            if (!session->is_usable()) {
                open_for_views(*session);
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
            bool const is_free = since == waiting_since_.begin() && (idle_ || loan_count_ == 0);
            if (is_free ||
                (may_add_session && time_since_boot() - *since >= max_wait_for_shared_session)) {
                waiting_since_.erase(since);
                ++loan_count_;
                return {idle_ ? idle_.release() : new Session(group_, view_request_timeout),
                        Return{this}};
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
    return idle_ != nullptr || loan_count_ > 1;
}

} // namespace janus::detail
