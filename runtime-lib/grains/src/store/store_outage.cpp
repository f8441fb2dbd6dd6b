#include "store/store_outage.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "message/runtime.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

// A broken session or a single refused write is repaired sooner, and should fail no ask.
constexpr Duration time_until_away = milliseconds(500);
// This bounds the log, and the memory that prevents repeated lines.
constexpr std::size_t max_logged_failures = 100;

} // namespace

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
