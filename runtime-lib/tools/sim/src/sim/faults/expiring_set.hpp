#pragma once
// ExpiringSet holds the victims of one kind of fault, each until its fault ends. When two faults
// overlap, the victim stays in the set until the later one has ended.

#include <janus/values/time_values.hpp>

#include "sim/timeline.hpp"

namespace janus::detail {

/// The length of a fault that does not end by itself.
inline constexpr Duration until_healed = days(10'000);

template <class Victim> class ExpiringSet {
public:
    /// `removed` is called after a victim has left the set.
    explicit ExpiringSet(Timeline& timeline, std::function<void(Victim const&)> removed = {})
        : timeline_(timeline), removed_(std::move(removed))
    {}
    ExpiringSet(ExpiringSet const&) = delete;
    ExpiringSet& operator=(ExpiringSet const&) = delete;

    void add(Victim const& victim, Duration time)
    {
        ++changes_;
        std::int64_t const end = timeline_.now() + time.nanoseconds();
        ends_[victim] = std::max(ends_[victim], end);
        if (time != until_healed) {
            timeline_.at(end, Timeline::no_node, [this, victim, end] {
                if (contains(victim) && ends_[victim] == end) {
                    remove(victim);
                }
            });
        }
    }
    void remove(Victim victim)
    {
        if (ends_.erase(victim) == 0) {
            return;
        }
        ++changes_;
        if (removed_) {
            removed_(victim);
        }
    }
    void clear()
    {
        while (!empty()) {
            remove(ends_.begin()->first);
        }
    }

    bool contains(Victim const& victim) const { return !empty() && ends_.contains(victim); }
    bool empty() const noexcept { return ends_.empty(); }
    /// Returns how often a fault has begun or ended.
    std::uint64_t changes() const noexcept { return changes_; }

private:
    Timeline& timeline_;
    std::function<void(Victim const&)> const removed_;
    std::map<Victim, std::int64_t> ends_; // in nanoseconds on the timeline
    std::uint64_t changes_ = 0;
};

} // namespace janus::detail
