// StoreLoad times the store in rounds, each of which covers the requests that were waiting when it
// began. StoreOutage keeps a record for each shard and kind of access that is being retried.

#include "store/store_health.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "message/runtime.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

// Fewer requests do not count as overload, however slow they are.
constexpr std::uint64_t min_store_backlog = 8;
// A round covers at most one full batch of a database store, so that a change is noticed soon.
constexpr std::uint64_t max_round_requests = 256;
// A broken session or a single refused write is repaired sooner, and should fail no ask.
constexpr Duration time_until_away = milliseconds(500);
// This bounds the log, and the memory that prevents repeated lines.
constexpr std::size_t max_logged_failures = 100;

} // namespace

// -- load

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

// -- outages

bool StoreOutage::is_away(StoreAccess access, std::size_t shard)
{
    if (!has_retries()) {
        return false;
    }
    LockGuard const guard(lock_);
    return std::ranges::any_of(std::array{access, StoreAccess::read}, [&](StoreAccess failing) {
        auto const found = requests_.find({shard, failing});
        return found != requests_.end() && found->second.is_away;
    });
}

bool StoreOutage::is_any_shard_away(StoreAccess access)
{
    LockGuard const guard(lock_);
    return std::ranges::any_of(requests_, [access](auto const& entry) {
        StoreAccess const failing = entry.first.second;
        return entry.second.is_away && (failing == access || failing == StoreAccess::read);
    });
}

bool StoreOutage::has_failed_within(Duration time) const noexcept
{
    return failed_at_ms_.load() > runtime_.elapsed_milliseconds() - time.millis();
}

void StoreOutage::note_failure() noexcept
{
    failed_at_ms_.store(runtime_.elapsed_milliseconds());
}

void StoreOutage::add_retry(Kind kind)
{
    LockGuard const guard(lock_);
    ++requests_[kind].retries;
    ++retries_;
    ++delayed_;
}

// Once no request is repeated, nothing would notice the store's return, so it is not assumed to be
// away any longer.
void StoreOutage::remove_retry(Kind kind) noexcept
{
    LockGuard const guard(lock_);
    auto const found = requests_.find(kind);
    JANUS_ASSERT(found != requests_.end());
    --retries_;
    if (--found->second.retries == 0) {
        requests_.erase(found);
    }
    log_end_if_over();
}

void StoreOutage::note_failure(Kind kind, std::string const& grain, StoreFailure const& failure)
{
    Duration const now = milliseconds(runtime_.elapsed_milliseconds());
    note_failure();
    LockGuard const guard(lock_);
    Requests& failing = requests_.at(kind);
    failing.first_failure = failing.first_failure.value_or(now);
    failing.is_away = now - *failing.first_failure >= time_until_away;
    has_recovered_ = false;
    is_failing_.store(true, std::memory_order_relaxed);
    if (!failure.text.empty() && causes_.size() < max_logged_failures &&
        causes_.insert(failure.text).second) {
        runtime_.log().write(
            LogLevel::error,
            fmt::format("{} {} is the first to wait for the store", failure.text, grain));
    }
}

// A successful write shows that the shard can be read too.
void StoreOutage::end_failures(std::size_t shard, StoreAccess access) noexcept
{
    LockGuard const guard(lock_);
    for (StoreAccess const working : {access, StoreAccess::read}) {
        if (auto const found = requests_.find({shard, working}); found != requests_.end()) {
            found->second.first_failure.reset();
            found->second.is_away = false;
        }
    }
    has_recovered_ = true;
    log_end_if_over();
}

// The caller holds the lock.
void StoreOutage::log_end_if_over() noexcept
{
    if (has_retries() || !has_recovered_) {
        return;
    }
    if (!causes_.empty()) {
        runtime_.log().write(
            LogLevel::warning,
            fmt::format("the store works again; requests that had to wait: {}", delayed_));
    }
    causes_.clear();
    delayed_ = 0;
    is_failing_.store(false, std::memory_order_relaxed);
}

// A failure that concerns no particular row, such as a store that cannot be opened, is logged only
// for the first grain.
void StoreOutage::report_permanent(std::string const& grain, StoreFailure const& failure)
{
    LockGuard const guard(lock_);
    if (failure.text.empty() || named_.size() > max_logged_failures ||
        !named_.insert(failure.is_row_specific ? grain : failure.text).second) {
        return;
    }
    bool const is_last = named_.size() > max_logged_failures;
    runtime_.log().write(LogLevel::error,
                         fmt::format("{} {} fails{}", failure.text, grain,
                                     is_last ? "; further failing grains will not be listed" : ""));
}

} // namespace janus::detail
