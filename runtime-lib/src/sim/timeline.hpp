#pragma once
// Timeline runs scheduled calls in the order of their virtual time. Each call belongs to the node
// on which it happens, or to no node. The calls of a crashed node are discarded.

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "sim/manual_clock.hpp"

namespace janus::detail {

class Timeline {
public:
    static constexpr std::size_t no_node = SIZE_MAX;
    static constexpr std::size_t fault_schedule = SIZE_MAX - 1; // owns the injected faults

    explicit Timeline(ManualClock& clock) : clock_(clock) {}

    std::int64_t now() const noexcept { return clock_.boot_nanoseconds(); }
    void at(std::int64_t nanoseconds, std::size_t node, std::function<void()> call)
    {
        if (!forgotten_.contains(node)) {
            calls_.emplace(nanoseconds, Entry{node, std::move(call)});
        }
    }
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
    // Holds back the node's calls until `thaw`, after which they run before all other calls.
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
    // Returns the time of the next call, or INT64_MAX if there is none.
    std::int64_t next() const noexcept
    {
        return calls_.empty() ? INT64_MAX : calls_.begin()->first;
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

} // namespace janus::detail
