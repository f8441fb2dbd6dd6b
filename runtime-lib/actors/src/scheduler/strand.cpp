#include "scheduler/strand.hpp"

#include "scheduler/scheduler.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

StrandRef::StrandRef(Strand* strand) noexcept : strand_(strand)
{
    if (strand != nullptr) {
        strand->keep();
    }
}

StrandRef::~StrandRef()
{
    if (strand_ != nullptr) {
        strand_->drop();
    }
}

bool Strand::enter(Runnable& runnable) noexcept
{
    LockGuard guard(lock_);
    if (!is_taken_ || reserved_for_ == &runnable) {
        is_taken_ = true;
        reserved_for_ = nullptr;
        return true;
    }
    JANUS_DEBUG_ASSERT(last_ != &runnable); // a runnable waits at most once
    runnable.link = nullptr;
    if (last_ != nullptr) {
        last_->link = &runnable;
    } else {
        first_ = &runnable;
    }
    last_ = &runnable;
    return false;
}

void Strand::leave() noexcept
{
    Runnable* next = nullptr;
    {
        LockGuard guard(lock_);
        JANUS_DEBUG_ASSERT(is_taken_ && reserved_for_ == nullptr); // the caller is inside
        next = first_;
        is_taken_ = next != nullptr;
        reserved_for_ = next;
        if (next != nullptr) {
            first_ = next->link;
            if (first_ == nullptr) {
                last_ = nullptr;
            }
        }
    }
    if (next != nullptr) {
        scheduler_.ready(*next);
    }
}

void Strand::reserve_for(Runnable& runnable) noexcept
{
    LockGuard guard(lock_);
    JANUS_DEBUG_ASSERT(is_taken_ && reserved_for_ == nullptr); // the caller is inside
    reserved_for_ = &runnable;
}

} // namespace janus::detail
