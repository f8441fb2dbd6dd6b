#pragma once
// What the health of a node shows of the backfill.

#include <cstdint>
#include <map>
#include <string_view>
#include <vector>

#include <fmt/format.h>

#include "activation/health.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

/// Each node has one in a slot. Any thread may use it.
class FillProgress {
public:
    enum class Restore : std::uint8_t {
        none,
        unknown, ///< The node has yet to read the type's `unfilled_row_type`.
        pending  ///< No node has filled the rows that a restore has written.
    };
    struct OfType {
        Restore restore = Restore::none;
        std::int64_t filled = 0;
        std::int64_t total = 0; ///< Is 0 unless this node is filling more than a page.
    };

    /// Calls `change` with the entry of the grain type, and returns the result of the change.
    OfType update(std::string_view type, auto change)
    {
        LockGuard const guard(lock_);
        change(types_[type]);
        return types_[type];
    }

    void add_problems(std::vector<HealthProblem>& found)
    {
        LockGuard const guard(lock_);
        for (auto const& [type, one] : types_) {
            bool const is_unready = one.restore != Restore::none;
            if (one.total != 0) {
                found.push_back({"index",
                                 fmt::format("is filling the indexes of {}: {} of {} rows", type,
                                             one.filled, std::max(one.filled, one.total)),
                                 is_unready});
            } else if (is_unready) {
                found.push_back({one.restore == Restore::pending ? "index" : "",
                                 fmt::format("waits for the indexes of {} after a restore", type),
                                 true});
            }
        }
    }

private:
    Lock lock_;
    std::map<std::string_view, OfType> types_;
};

} // namespace janus::detail
