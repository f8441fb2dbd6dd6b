#pragma once
// Virtual time for the simulator: the clock, the calls that are scheduled on it, and the sets of
// faults that end with time. Nothing here is thread-safe.

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include <janus/seams.hpp>
#include <janus/values/time_values.hpp>

namespace janus::detail {

/// ManualClock is a virtual clock that advances only when it is told to.
class ManualClock final : public Clock {
public:
    std::int64_t boot_nanoseconds() noexcept override { return now_; }
    std::int64_t wall_nanoseconds() noexcept override { return wall_start_ + now_; }
    void advance_to(std::int64_t nanoseconds) noexcept { now_ = std::max(now_, nanoseconds); }
    /// Advances the clock by a time that does not pass for the cluster; see IdleSkipper.
    void skip(std::int64_t nanoseconds) noexcept
    {
        now_ += nanoseconds;
        skipped_ += nanoseconds;
    }
    /// Returns the boot time without all skipped time.
    std::int64_t unskipped_nanoseconds() const noexcept { return now_ - skipped_; }

private:
    static constexpr std::int64_t wall_start_ = 1'700'000'000'000'000'000;
    std::int64_t now_ = 0;
    std::int64_t skipped_ = 0;
};

/// Timeline runs scheduled calls in the order of their virtual time. Each call belongs to the node
/// on which it happens, or to no node. The calls of a crashed node are discarded.
class Timeline {
public:
    static constexpr std::size_t no_node = SIZE_MAX;
    static constexpr std::size_t fault_schedule = SIZE_MAX - 1; // owns the calls that inject faults

    explicit Timeline(ManualClock& clock) : clock_(clock) {}

    std::int64_t now() const noexcept { return clock_.boot_nanoseconds(); }
    /// Returns the true time of day.
    Timestamp wall_time() const { return clock_.wall_time(); }
    void at(std::int64_t nanoseconds, std::size_t node, std::function<void()> call)
    {
        if (!forgotten_.contains(node)) {
            calls_.emplace(nanoseconds, Entry{node, std::move(call)});
        }
    }
    void after(Duration delay, std::size_t node, std::function<void()> call)
    {
        at(now() + delay.nanoseconds(), node, std::move(call));
    }
    /// Discards the node's calls, including those that are scheduled later.
    void forget(std::size_t node)
    {
        thaw(node);
        forgotten_.insert(node);
        // Destroy the calls after the loop, because their destructors may schedule further calls.
        std::vector<std::function<void()>> forgotten;
        for (auto call = calls_.begin(); call != calls_.end();) {
            if (call->second.node == node) {
                forgotten.push_back(std::move(call->second.call));
                call = calls_.erase(call);
            } else {
                ++call;
            }
        }
    }
    /// Holds back the node's calls until `thaw`, after which they run before all other calls.
    void freeze(std::size_t node) { frozen_[node]; }
    void thaw(std::size_t node)
    {
        if (auto const frozen = frozen_.extract(node)) {
            for (Entry& entry : frozen.mapped()) {
                calls_.emplace(0, std::move(entry));
            }
        }
    }
    std::size_t size() const noexcept { return calls_.size(); }
    /// Returns the time of the next call, or INT64_MAX if there is none.
    std::int64_t next() const noexcept
    {
        return calls_.empty() ? INT64_MAX : calls_.begin()->first;
    }
    /// Returns the time of the next call of the fault schedule, or INT64_MAX if there is none.
    std::int64_t next_fault() const noexcept
    {
        auto const found = std::ranges::find_if(
            calls_, [](auto const& call) { return call.second.node == fault_schedule; });
        return found == calls_.end() ? INT64_MAX : found->first;
    }
    /// Advances the clock, and postpones all calls except the faults by the same time.
    void skip(Duration time)
    {
        clock_.skip(time.nanoseconds());
        for (auto& [due, entry] : std::exchange(calls_, {})) {
            bool const is_fault = entry.node == fault_schedule;
            calls_.emplace(is_fault ? due : due + time.nanoseconds(), std::move(entry));
        }
    }
    void make_due_calls()
    {
        while (next() <= now()) {
            auto const first = calls_.extract(calls_.begin());
            if (auto const frozen = frozen_.find(first.mapped().node); frozen != frozen_.end()) {
                frozen->second.push_back(std::move(first.mapped()));
            } else {
                first.mapped().call();
            }
        }
    }

private:
    struct Entry {
        std::size_t node;
        std::function<void()> call;
    };

    ManualClock& clock_;
    std::set<std::size_t> forgotten_;
    std::multimap<std::int64_t, Entry> calls_;
    std::map<std::size_t, std::vector<Entry>> frozen_;
};

/// The length of a fault that does not end by itself.
inline constexpr Duration until_healed = days(10'000);

/// ExpiringSet holds the victims of one kind of fault, each until its fault ends. When two faults
/// overlap, the victim stays in the set until the later one has ended.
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
