#include "session/session_inbox.hpp"

#include "session/session_service.hpp"

namespace janus::detail {

void SessionInbox::post(Work work)
{
    LockGuard const guard(lock_);
    if (is_closed_) {
        return;
    }
    waiting_.push_back(std::move(work));
    bool const had_work = has_work_.exchange(true);
    if (service_ == nullptr) {
        service_ = &start_service<SessionService>(placement_.host.runtime(), placement_, *this);
    } else if (!had_work) {
        wake(service_->cell());
    }
}

SessionService* SessionInbox::service()
{
    LockGuard const guard(lock_);
    return service_;
}

void SessionInbox::swap_with(std::vector<Work>& empty)
{
    LockGuard const guard(lock_);
    waiting_.swap(empty);
    has_work_ = false;
}

// The dropped work is destroyed without the lock, because its destructors may post.
void SessionInbox::close()
{
    std::vector<Work> dropped;
    LockGuard const guard(lock_);
    is_closed_ = true;
    service_ = nullptr;
    dropped.swap(waiting_);
}

} // namespace janus::detail
