#pragma once
// Timeline: calls at later instants of virtual time, in the order they are due. Each belongs to the
// node it happens on, or to nobody; those of a node that has crashed never come.

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "sim/manual_clock.hpp"

namespace janus::detail {

class Timeline {
public:
    static constexpr std::size_t nobody = SIZE_MAX;

    explicit Timeline(ManualClock& clock) : clock_(clock) {}

    std::int64_t now() const noexcept { return clock_.boot_nanoseconds(); }
    void at(std::int64_t nanoseconds, std::size_t node, std::function<void()> call)
    {
        calls_.emplace(nanoseconds, Entry{node, std::move(call)});
    }
    void forget(std::size_t node)
    {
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
    // Nothing is on its way to a node.
    bool is_quiet() const
    {
        return std::all_of(calls_.begin(), calls_.end(),
                           [](auto const& call) { return call.second.node == nobody; });
    }
    // INT64_MAX if there is none.
    std::int64_t next() const noexcept
    {
        return calls_.empty() ? INT64_MAX : calls_.begin()->first;
    }
    void make_due_calls()
    {
        while (next() <= now()) {
            auto const first = calls_.extract(calls_.begin());
            first.mapped().call();
        }
    }

private:
    struct Entry {
        std::size_t node;
        std::function<void()> call;
    };

    ManualClock& clock_;
    std::multimap<std::int64_t, Entry> calls_;
};

} // namespace janus::detail
