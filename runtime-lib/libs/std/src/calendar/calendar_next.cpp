// Offers programs the schedules that the runtime uses for reminders.
#include <janus/calendar.hpp>

#include <map>
#include <mutex>
#include <tuple>

#include <janus/detail/seams/lock.hpp>

#include "calendar/schedule.hpp"
#include "values/never_destroyed.hpp"

namespace janus {

namespace {

// Parsing an expression and finding a zone take many times as long as using them.
class KnownSchedules {
public:
    Result<detail::Schedule, DecodeError> find_or_parse(String const& cron, String const& zone)
    {
        std::unique_lock lock(lock_);
        if (auto const found = known_.find(std::tie(cron, zone)); found != known_.end()) {
            return found->second;
        }
        lock.unlock();
        auto parsed = detail::Schedule::parse(cron.view(), zone.view());
        if (parsed.is_ok() && cron.len() + zone.len() <= max_text_bytes) {
            lock.lock();
            if (known_.size() == max_schedules) {
                known_.clear();
            }
            known_.try_emplace({cron, zone}, *parsed);
        }
        return parsed;
    }

private:
    // The texts may come from clients. These limits keep the memory below one megabyte.
    static constexpr std::size_t max_schedules = 1'024;
    static constexpr std::int64_t max_text_bytes = 256;

    detail::Lock lock_;
    std::map<std::tuple<String, String>, detail::Schedule, std::less<>> known_;
};

} // namespace

Result<Timestamp, DecodeError> calendar_next(Timestamp after, String const& cron,
                                             String const& zone)
{
    auto const schedule = detail::never_destroyed<KnownSchedules>().find_or_parse(cron, zone);
    if (schedule.is_error()) {
        return schedule.error();
    }
    constexpr Timestamp year_10000 = Timestamp::from_seconds(253'402'300'800);
    if (after < Timestamp() || after >= year_10000) {
        return DecodeError{
            DecodeError::Invalid{{}, "the time to start from must be in the years 1970 to 9999"}};
    }
    return schedule->next_after(after).instant;
}

} // namespace janus
