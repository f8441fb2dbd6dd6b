#include "postgresql/known_writes.hpp"

#include <algorithm>

#include "store/recent_writes.hpp"

namespace janus::detail {

namespace {

// A little less than the second after which an idle engine wakes.
constexpr Duration known_writes_check_interval = milliseconds(900);
// A member has forgotten a write of this age, unless it has used the row again.
constexpr Duration max_write_back_age = RecentWrites::aging_period * 2;
// The precision with which the age of a loss is known.
constexpr Duration write_sampling_interval = seconds(30);

} // namespace

WriteMark KnownWrites::mark_of(Slots::value_type const& slot)
{
    return {slot.first.first, slot.first.second, slot.second.count};
}

void KnownWrites::note(WriteMark const& mark)
{
    Slot& slot = slots_[{mark.table, mark.slot}];
    slot.count = mark.count;
    slot.order = ++noted_count_;
    newest_table_ = mark.table;
}

std::vector<WriteMark> KnownWrites::all() const
{
    std::vector<WriteMark> marks;
    std::ranges::transform(slots_, std::back_inserter(marks), &mark_of);
    return marks;
}

std::optional<WriteMark> KnownWrites::newest() const
{
    return newest_table_ ? newest_of(*newest_table_) : std::nullopt;
}

std::optional<WriteMark> KnownWrites::newest_of(MarkedTable const& table) const
{
    auto const end = slots_.upper_bound({table, UINT64_MAX});
    auto const found = std::ranges::max_element(slots_.lower_bound({table, 0}), end, {},
                                                [](auto const& slot) { return slot.second.order; });
    return found != end ? std::optional(mark_of(*found)) : std::nullopt;
}

// Ages count up to the previous check, so that the length of an outage does not add to them.
KnownWrites::Loss KnownWrites::compare(WriteMark const& mark, std::uint64_t reached)
{
    auto const found = slots_.find({mark.table, mark.slot});
    if (found == slots_.end() || reached >= found->second.count) {
        return Loss::none;
    }
    Slot& slot = found->second;
    auto const lost = std::ranges::upper_bound(slot.samples, reached, {}, &Sample::count);
    bool const is_old = lost != slot.samples.end() && checked_at_ - lost->at > max_write_back_age;
    slot.samples.erase(lost, slot.samples.end());
    slot.count = reached;
    if (reached == 0) {
        slots_.erase(found);
    }
    return is_old ? Loss::old : Loss::recent;
}

bool KnownWrites::is_check_due(Duration now) const
{
    return now - checked_at_ >= known_writes_check_interval;
}

// A check needs only the newest of the samples that are too old to be written back.
void KnownWrites::finish_check(Duration now)
{
    checked_at_ = now;
    for (auto& [place, slot] : slots_) {
        std::vector<Sample>& samples = slot.samples;
        if (samples.empty() || (samples.back().count != slot.count &&
                                now - samples.back().at >= write_sampling_interval)) {
            samples.push_back({slot.count, now});
        }
        while (samples.size() > 1 && now - samples[1].at > max_write_back_age) {
            samples.erase(samples.begin());
        }
    }
}

} // namespace janus::detail
