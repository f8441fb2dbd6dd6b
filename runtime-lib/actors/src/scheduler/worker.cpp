// The run queue of a worker: which runnable it picks next, and how other threads steal from the
// queue or take it over. idle_worker.cpp continues where the queue is empty.

#include "scheduler/worker.hpp"

#include <janus/detail/scheduler/current.hpp>
#include <janus/values/panic.hpp>

#include "platform/platform.hpp"
#include "scheduler/scheduler.hpp"
#include "scheduler/this_thread.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

// A busy worker checks the sockets and the shared queue first once in this many picks.
constexpr std::uint32_t shared_queue_interval = 64;
// A worker with deferred timers reads the clock once in this many picks.
constexpr std::uint32_t clock_interval = 16;
constexpr std::int64_t deferred_flush_interval = 8; // milliseconds; far less than `long_wait`

} // namespace

thread_local constinit Current thread_current{};

[[gnu::noinline]] Current& current() noexcept
{
    return thread_current;
}

Cell& current_cell()
{
    Cell* const cell = thread_current.cell;
    if (cell == nullptr) {
        panic("", "only an actor, a task or the `main` of a Janus program can do this; on a thread "
                  "of your own, use `ask_blocking`, a callback or `ActorSystem::run`");
    }
    return *cell;
}

void Worker::push_back(Runnable& runnable) noexcept
{
    std::uint32_t const end = tail.load(std::memory_order_relaxed);
    if (end - head.load(std::memory_order_acquire) < ring_size) [[likely]] {
        ring[end % ring_size].store(&runnable, std::memory_order_relaxed);
        tail.store(end + 1, std::memory_order_release);
    } else {
        scheduler->push_shared(runnable);
    }
}

Runnable* Worker::pop_ring() noexcept
{
    // Other threads also pop from the ring; see `take_over`.
    std::uint32_t first = head.load(std::memory_order_acquire);
    while (first != tail.load(std::memory_order_acquire)) {
        Runnable* const runnable = ring[first % ring_size].load(std::memory_order_relaxed);
        if (head.compare_exchange_weak(first, first + 1, std::memory_order_acq_rel,
                                       std::memory_order_acquire)) {
            return runnable;
        }
    }
    return nullptr;
}

void Worker::push_elsewhere(Runnable& runnable) noexcept
{
    scheduler->push_shared(runnable);
}

Runnable* Worker::take_lifo() noexcept
{
    // An attempt to take the worker over may fail after it has made `enter` fail, and then leaves
    // the slot as it was.
    while (!enter()) [[unlikely]] {
        if (!come_back()) {
            return nullptr;
        }
    }
    Runnable* const runnable = std::exchange(lifo, nullptr);
    leave();
    return runnable;
}

Runnable* Worker::pick() noexcept
{
    std::uint64_t const count = picks.load(std::memory_order_relaxed) + 1;
    picks.store(count, std::memory_order_relaxed);
    if (taken.load(std::memory_order_relaxed) && !come_back()) [[unlikely]] {
        return nullptr;
    }
    if (count % clock_interval == 0) [[unlikely]] {
        if (undo_unprofitable_steal()) {
            return nullptr;
        }
        look_at_clock();
        if (count % shared_queue_interval == 0) {
            scheduler->poll_if_due();
            if (Runnable* const runnable = scheduler->take_shared(*this)) {
                return runnable;
            }
        }
    }
    // The most recently woken actor runs next, unless it has had its share or others must go first.
    bool const fair = others_first.load(std::memory_order_relaxed);
    if (Runnable* const runnable = take_lifo()) {
        if (++lifo_runs < lifo_limit && !fair) [[likely]] {
            return runnable;
        }
        push_back(*runnable);
    }
    lifo_runs = 0;
    // After a long turn, input from sockets and the shared queue have waited longest.
    if (fair) [[unlikely]] {
        others_first.store(false, std::memory_order_relaxed);
        scheduler->poll_if_due();
        if (Runnable* const woken = take_lifo()) {
            push_back(*woken);
        }
        if (Runnable* const runnable = scheduler->pop_shared()) {
            return runnable;
        }
    }
    if (Runnable* const runnable = pop_ring()) {
        // Work has queued up here, so an idle worker should watch for a chance to steal it.
        if (!called_watcher) [[unlikely]] {
            called_watcher = true;
            scheduler->call_watcher();
        }
        return runnable;
    }
    return scheduler->pop_shared();
}

void Worker::begin_slice() noexcept
{
    slice.begin(picks.load(std::memory_order_relaxed), scheduler->elapsed_nanoseconds());
}

bool Worker::extend_slice(Runnable& runnable) noexcept
{
    if (!slice.extend(picks.load(std::memory_order_relaxed), scheduler->elapsed_nanoseconds())) {
        return false;
    }
    runnable.iterations_left.store(TimeSlice::extra_iterations, std::memory_order_relaxed);
    return true;
}

void Worker::look_at_clock() noexcept
{
    if (deferred_count.load(std::memory_order_relaxed) > 0) {
        std::int64_t const now = scheduler->coarse_milliseconds();
        if (now - deferred_since >= deferred_flush_interval) {
            deferred_since = now;
            flush_deferred();
        }
    }
}

Runnable* Worker::pick_own() noexcept
{
    Runnable* const runnable = take_lifo();
    return runnable != nullptr ? runnable : pop_ring();
}

bool Worker::undo_unprofitable_steal() noexcept
{
    if (!trial.runs() || !trial.is_due(scheduler->elapsed_nanoseconds()) ||
        trial.judge(scheduler->work_done()) == StealTrial::Verdict::paid) {
        return false;
    }
    if (Runnable* const runnable = take_lifo()) {
        scheduler->push_shared(*runnable);
    }
    share_ring();
    return true;
}

void Worker::share_ring() noexcept
{
    while (Runnable* const runnable = pop_ring()) {
        scheduler->push_shared(*runnable);
    }
}

// This takes the lock instead of calling `enter`, which can fail without anybody else emptying the
// list. The worker might then go to sleep while actors rely on it.
void Worker::flush_deferred() noexcept
{
    LockGuard const guard(taking);
    wake_deferred(deferred_count.exchange(0, std::memory_order_relaxed));
}

void Worker::wake_deferred(std::uint32_t count) noexcept
{
    if (count > 0) {
        JANUS_DEBUG_ASSERT(count <= deferred.size());
        scheduler->wake_waiting(deferred.data(), count);
    }
}

bool Worker::take_over() noexcept
{
    LockGuard guard(taking);
    taken.store(true, std::memory_order_relaxed);
    if (!platform::barrier_with(thread) || inside.load(std::memory_order_acquire)) {
        taken.store(false, std::memory_order_relaxed);
        return false;
    }
    if (Runnable* const runnable = std::exchange(lifo, nullptr)) {
        scheduler->push_shared(*runnable);
    }
    share_ring();
    wake_deferred(deferred_count.exchange(0, std::memory_order_relaxed));
    return true;
}

bool Worker::come_back() noexcept
{
    LockGuard guard(taking);
    if (is_replaced()) {
        return false;
    }
    taken.store(false, std::memory_order_relaxed);
    return true;
}

bool Worker::retire() noexcept
{
    if (!take_over()) {
        return false;
    }
    LockGuard guard(taking);
    if (!taken.load(std::memory_order_relaxed)) {
        return false;
    }
    replaced.store(true, std::memory_order_release);
    return true;
}

void Worker::reinstate() noexcept
{
    taken.store(false, std::memory_order_relaxed);
    replaced.store(false, std::memory_order_relaxed);
    overdue.store(false, std::memory_order_relaxed);
    ended.store(false, std::memory_order_relaxed);
}

Runnable* Worker::steal_from(Worker& victim) noexcept
{
    std::uint32_t first = victim.head.load(std::memory_order_acquire);
    for (;;) {
        std::uint32_t const available = victim.tail.load(std::memory_order_acquire) - first;
        if (available == 0 || available > ring_size) {
            return nullptr;
        }
        std::uint32_t const share = available - available / 2;
        std::uint32_t const end = tail.load(std::memory_order_relaxed);
        // Our own ring is empty, so all of it is free.
        JANUS_DEBUG_ASSERT(&victim != this && end - head.load() + share <= ring_size);
        for (std::uint32_t i = 0; i < share; ++i) {
            Runnable* const runnable =
                victim.ring[(first + i) % ring_size].load(std::memory_order_relaxed);
            ring[(end + i) % ring_size].store(runnable, std::memory_order_relaxed);
        }
        if (victim.head.compare_exchange_weak(first, first + share, std::memory_order_acq_rel,
                                              std::memory_order_acquire)) {
            tail.store(end + share - 1, std::memory_order_release);
            return ring[(end + share - 1) % ring_size].load(std::memory_order_relaxed);
        }
    }
}

} // namespace janus::detail
