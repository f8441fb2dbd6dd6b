#include "store/store_load.hpp"

#include <algorithm>

#include "message/runtime.hpp"

namespace janus::detail {

namespace {

// Fewer requests do not count as overload, however slow they are.
constexpr std::uint64_t min_store_backlog = 8;
// A round covers at most one full batch of a database store, so that a change is noticed soon.
constexpr std::uint64_t max_round_requests = 256;

} // namespace

std::uint64_t StoreLoad::begin_request() noexcept
{
    std::uint64_t const number = last_sent_.fetch_add(1) + 1;
    if (round_end_.load() == 0 && backlog() >= min_store_backlog) {
        advance_rounds();
    }
    return number;
}

void StoreLoad::end_request(std::uint64_t number) noexcept
{
    std::uint64_t completed = last_completed_.load();
    while (completed < number && !last_completed_.compare_exchange_weak(completed, number)) {
    }
    if (std::uint64_t const end = round_end_.load(); end != 0 && number >= end) {
        advance_rounds();
    }
}

std::uint64_t StoreLoad::backlog() const noexcept
{
    std::uint64_t const completed = last_completed_.load(); // first, so that it is not the greater
    return last_sent_.load() - completed;
}

// The counters are read again after each change of `round_end_`, because the threads that change
// them may have seen its former value.
void StoreLoad::advance_rounds() noexcept
{
    LockGuard const guard(lock_);
    Duration const now = nanoseconds(runtime_.elapsed_nanoseconds());
    for (;;) {
        if (std::uint64_t const end = round_end_.load(); end != 0) {
            if (last_completed_.load() < end) {
                return;
            }
            predictor_.end_round(end - round_start_, now);
            nanoseconds_per_request_.store(predictor_.time_for(1).nanoseconds(),
                                           std::memory_order_relaxed);
            round_end_.store(0);
        }
        round_start_ = last_completed_.load();
        std::uint64_t const requests = last_sent_.load() - round_start_;
        if (requests < min_store_backlog) {
            return;
        }
        predictor_.begin_round(round_began_ = now);
        publish_slow_time(now);
        round_end_.store(round_start_ + std::min(requests, max_round_requests));
    }
}

void StoreLoad::publish_slow_time(Duration now) noexcept
{
    slow_since_ms_.store((now - predictor_.slow_time(now)).millis(), std::memory_order_relaxed);
}

bool StoreLoad::surely_admits(ReplySlot const& request) const noexcept
{
    std::int64_t const now_ms = runtime_.coarse_milliseconds();
    std::int64_t const slow_time_ms = now_ms - slow_since_ms_.load(std::memory_order_relaxed);
    return slow_time_ms * DelayPredictor::max_extrapolation * 2 < request.deadline - now_ms;
}

Duration StoreLoad::predict(Need need, Duration now)
{
    LockGuard const guard(lock_);
    return predictor_.predict(need.requests * backlog() + need.requests_ahead, now, need.waited);
}

bool StoreLoad::admit(Duration delay, Duration time_left, Duration now)
{
    LockGuard const guard(lock_);
    bool const is_admitted = predictor_.admit(delay, time_left, now);
    if (!is_admitted) {
        publish_slow_time(now);
    }
    return is_admitted;
}

Duration StoreLoad::stalled_time(Duration now)
{
    LockGuard const guard(lock_);
    return has_backlog() ? now - round_began_ : Duration();
}

void StoreLoad::probe_if_stalled(Store& store, std::size_t shard, Duration now)
{
    constexpr Duration min_stall = milliseconds(100); // longer than PostgreSQL's wait for a lock
    if (stalled_time(now) >= min_stall && !is_probing_.exchange(true)) {
        store.probe(shard, counted([this](ListResult const&) { is_probing_.store(false); }));
    }
}

} // namespace janus::detail
