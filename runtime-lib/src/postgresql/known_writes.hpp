#pragma once
// KnownWrites remembers the last mark that this process has written in each slot of each table on
// one server, and how old the earlier ones are. See docs/internals/restores.md. Not thread-safe.

#include <map>
#include <optional>
#include <span>
#include <vector>

#include <janus/values/time_values.hpp>

#include "postgresql/write_marks.hpp"

namespace janus::detail {

class KnownWrites {
public:
    /// Says which writes a store lacks.
    enum class Loss : std::uint8_t {
        none,
        recent, ///< Only writes that a standby may lack, and that a member can write back.
        old     ///< Also writes that are minutes old.
    };

    /// Remembers a mark that has been committed.
    void note(WriteMark const& mark);
    /// Returns the last mark of each slot, ordered by their tables.
    std::vector<WriteMark> all() const;
    /// Returns the mark that was noted last, or the last one of a table.
    std::optional<WriteMark> newest() const;
    std::optional<WriteMark> newest_of(MarkedTable const& table) const;
    /// Compares a mark with the count that the store has reached, and forgets the lost writes.
    Loss compare(WriteMark const& mark, std::uint64_t reached);

    /// Returns whether about a second has passed since the last check.
    bool is_check_due(Duration now) const;
    /// Call it after the comparisons of each check.
    void finish_check(Duration now);

private:
    struct Sample {
        std::uint64_t count = 0;
        Duration at; // a time at which the count had been reached
    };
    struct Slot {
        std::uint64_t count = 0;
        std::uint64_t order = 0; // is higher for a slot that was noted later
        std::vector<Sample> samples = {};
    };
    using Slots = std::map<std::pair<MarkedTable, std::uint64_t>, Slot>;

    static WriteMark mark_of(Slots::value_type const& slot);

    Slots slots_;
    std::optional<MarkedTable> newest_table_;
    std::uint64_t noted_count_ = 0;
    Duration checked_at_;
};

} // namespace janus::detail
