// Finds what two lists have in common, for the delta of an array.

#include <optional>

#include "api/conversion/delta_parts.hpp"

namespace janus::detail {

namespace {

// A single equal element proves little in a list of booleans or digits, so the search first looks
// for this many equal elements in a row. Between those, it looks for 4, and then for 1.
constexpr std::size_t max_window = 16;
constexpr std::size_t window_divisor = 4;

// A position in each of the two lists.
struct ListPositions {
    std::size_t before = 0;
    std::size_t after = 0;
};

class RunFinder {
public:
    RunFinder(std::span<std::uint64_t const> before, std::span<std::uint64_t const> after)
        : before_(before), after_(after)
    {}

    // Adds the runs between `from` and `end`. A search that takes n steps to find a match also
    // moves n elements forward in one of the lists, so each size of window takes linear time.
    void search(ListPositions from, ListPositions end, std::size_t window)
    {
        if (window == 0) {
            return;
        }
        while (std::optional<ListPositions> const start = find_nearest_match(from, end, window)) {
            search(from, *start, window / window_divisor);
            for (from = *start; from.before < end.before && from.after < end.after &&
                                before_[from.before] == after_[from.after];) {
                ++from.before;
                ++from.after;
            }
            runs.push_back({start->before, start->after, from.before - start->before});
        }
        search(from, end, window / window_divisor);
    }

    std::vector<CommonRun> runs;

private:
    // Advances through both lists at the same pace, until a window of one list has been seen in the
    // other. The latest occurrence wins, because a changed element is more likely than a shift.
    std::optional<ListPositions> find_nearest_match(ListPositions from, ListPositions end,
                                                    std::size_t window) const
    {
        if (from.before + window > end.before || from.after + window > end.after) {
            return std::nullopt;
        }
        HashMap<std::uint64_t, std::size_t> seen_before;
        HashMap<std::uint64_t, std::size_t> seen_after;
        for (ListPositions at = from;
             at.before + window <= end.before || at.after + window <= end.after;
             ++at.before, ++at.after) {
            Option<std::uint64_t> const old_hash = hash_at(before_, at.before, end.before, window);
            Option<std::uint64_t> const new_hash = hash_at(after_, at.after, end.after, window);
            if (old_hash) {
                seen_before.set(*old_hash, at.before);
            }
            if (new_hash) {
                seen_after.set(*new_hash, at.after);
                if (auto const old = seen_before.get(*new_hash);
                    old && starts_run({*old, at.after})) {
                    return ListPositions{*old, at.after};
                }
            }
            if (auto const found = old_hash ? seen_after.get(*old_hash) : none;
                found && starts_run({at.before, *found})) {
                return ListPositions{at.before, *found};
            }
        }
        return std::nullopt;
    }

    // The search must advance even if the hashes of two windows collide.
    bool starts_run(ListPositions at) const { return before_[at.before] == after_[at.after]; }

    // Returns nothing for a window that reaches beyond `end`.
    static Option<std::uint64_t> hash_at(std::span<std::uint64_t const> hashes, std::size_t at,
                                         std::size_t end, std::size_t window)
    {
        if (at + window > end) {
            return none;
        }
        constexpr std::uint64_t odd_multiplier = 0x9E37'79B9'7F4A'7C15;
        std::uint64_t combined = 0;
        for (std::uint64_t const hash : hashes.subspan(at, window)) {
            combined = combined * odd_multiplier + hash;
        }
        return combined;
    }

    std::span<std::uint64_t const> const before_;
    std::span<std::uint64_t const> const after_;
};

} // namespace

std::vector<CommonRun> find_common_runs(std::span<std::uint64_t const> before,
                                        std::span<std::uint64_t const> after)
{
    RunFinder finder(before, after);
    finder.search({}, {before.size(), after.size()}, max_window);
    return std::move(finder.runs);
}

} // namespace janus::detail
