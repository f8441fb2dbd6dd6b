#pragma once
// Finds the values that a turn has given to the fields of unique indexes, and asks the store
// whether they are free. The database enforces the rule. The check keeps ordinary violations out of
// its batches, and makes sure that the unique index exists. See docs/internals/queries.md.

#include <atomic>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <janus/detail/store/column_value.hpp>
#include <janus/grain_view.hpp>
#include <janus/store.hpp>

#include "task/polled_task.hpp"

namespace janus::detail {

struct Cell;

/// The values of all fields of one unique index, none of which is null.
struct UniqueValue {
    std::size_t index = 0; ///< The position in `GrainView::indexes`.
    ColumnValues values;
};

/// Returns the values of unique indexes that `after` has and `before` lacks. Both are what
/// `Grain::expose` appends. A value that contains null is never returned, because it is always
/// free.
std::vector<UniqueValue> new_unique_values(GrainView const& view, ColumnValues const& before,
                                           ColumnValues const& after);

/// DuplicateFinder finds the grains of one type that share a unique value, for tools that read them
/// all. It keeps each value in memory.
class DuplicateFinder {
public:
    struct Duplicate {
        std::string fields;      ///< The `field_list` of the index.
        std::string earlier_key; ///< The first grain that was added with the value.
    };

    /// Adds a grain, whose `values` are what `Grain::expose` appends.
    std::optional<Duplicate> add(GrainView const& view, std::string const& key,
                                 ColumnValues const& values);

private:
    std::map<std::pair<std::size_t, ColumnValues>, std::string> keys_; // by index and value
};

/// A check waits for an index that is not ready, so that the first turns on a new store succeed.
/// The checking grain runs nothing else meanwhile, so after the first timeout on a node, later
/// checks fail at once. Each node has one IndexWait in a slot.
struct IndexWait {
    std::atomic<bool> has_timed_out{false};
};

/// The outcome of `check_unique_values`.
struct UniqueCheck {
    enum class Outcome : std::uint8_t {
        free,       ///< No other grain had any of the values, and the database enforces the rule.
        taken,      ///< Another stored grain has a value.
        invalid,    ///< A text is too long for the index, has a NUL or is not UTF-8.
        not_ready,  ///< The index is missing, invalid or incomplete.
        unavailable ///< The store has failed, is overloaded or has timed out.
    };

    Outcome outcome = Outcome::free;
    /// Names the invalid field, or else all fields of the index, as in "author, slug".
    std::string field = {};
};

/// Checks the values for the grain with the encoded `key`, whose own row never counts as another
/// grain. Poll the task in the turns of `cell`, which it wakes. `store` and `view` must outlive it.
PolledTask<UniqueCheck> check_unique_values(Cell& cell, Store& store, GrainView const& view,
                                            std::string key, std::vector<UniqueValue> wanted);

} // namespace janus::detail
