#pragma once
// Finds the values that a turn has given to the fields of unique indexes, and asks the store
// whether they are free. The database enforces the rule. The check keeps ordinary violations out of
// its batches, and makes sure that the unique index exists. See docs/internals/queries.md.

#include <atomic>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <janus/detail/store/column_value.hpp>
#include <janus/grain_view.hpp>

#include "task/polled_task.hpp"

namespace janus::detail {

class GrainContext;
struct TransactionVerdict;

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

/// Yields `done` if no other grain has any of the values, and the database enforces the rule. The
/// verdict is `again` if the store has failed. Poll the task in the grain's turns.
PolledTask<TransactionVerdict> check_unique_values(GrainContext const& grain,
                                                   std::vector<UniqueValue> wanted);

} // namespace janus::detail
