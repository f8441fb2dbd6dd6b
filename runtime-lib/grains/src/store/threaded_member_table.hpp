#pragma once
// Implements MemberTable by calling an engine's blocking `TableResult run(TableRequest const&)` on
// a dedicated thread.

#include <utility>

#include "seams/lock.hpp"
#include "seams/work_thread.hpp"
#include "store/member_table.hpp"

namespace janus::detail {

template <class Engine> class ThreadedMemberTable final : public MemberTable {
public:
    template <class... Arguments>
    explicit ThreadedMemberTable(Arguments const&... arguments) : engine_(arguments...)
    {}

    void exchange(TableRequest request, Done done) override
    {
        LockGuard const guard(lock_);
        next_ = {std::move(request), std::move(done)};
        thread_.notify();
    }

private:
    bool run_next()
    {
        std::pair<TableRequest, Done> next;
        {
            LockGuard const guard(lock_);
            next.swap(next_);
        }
        if (next.second) {
            next.second(engine_.run(next.first));
        }
        return bool(next.second);
    }

    Engine engine_;
    Lock lock_;
    std::pair<TableRequest, Done> next_;
    WorkThread thread_{[this] { return run_next(); }};
};

} // namespace janus::detail
