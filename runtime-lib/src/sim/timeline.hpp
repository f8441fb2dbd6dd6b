#pragma once
// Timeline: calls at later instants of virtual time, in the order they are due. Each belongs to the
// node it happens on, or to nobody; those of a node that has crashed never come.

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
    static constexpr std::size_t fault_schedule = SIZE_MAX - 1; // what is done to the nodes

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
        // What a call holds may plan further ones when it is destroyed.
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
    // Its calls wait meanwhile, and then come before all others.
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
    // INT64_MAX if there is none.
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
