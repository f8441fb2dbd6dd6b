#pragma once
// The requests with which the runtime uses the exposed fields of a grain type; see
// `StoreViews::use_view` and docs/internals/queries.md.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include <janus/detail/store/column_value.hpp>
#include <janus/grain_view.hpp>
#include <janus/store.hpp>

namespace janus::detail {

/// Limits the time that a request waits and runs, unless it changes the schema.
inline constexpr Duration view_request_timeout = seconds(5);
/// A query or a check is repeated for this long while its index is not ready. That covers the next
/// pass of the backfill, so that a few incomplete rows fail no caller.
inline constexpr Duration readiness_timeout = seconds(3);
/// The range of the pauses between these repetitions.
inline constexpr Duration min_query_backoff = milliseconds(10);
inline constexpr Duration max_query_backoff = milliseconds(500);

/// Reads one page, ordered by the last field of an index and then by the key. It is refused with
/// `not_ready` if some row lacks a field of that index. All values must have passed `as_indexed`.
struct SelectPage {
    enum class Purpose : std::uint8_t {
        rows,
        count,       ///< Returns only `ViewResult::count`, and needs no `limit` or `after`.
        unique_check ///< Is also refused with `not_ready` unless the unique index is valid.
    };
    struct Position {
        ColumnValue value;
        std::string key;
    };

    std::size_t index = 0;                  ///< The position in `GrainView::indexes`.
    std::optional<ColumnValue> equals = {}; ///< May be null, and excludes `from` and `to`.
    std::optional<ColumnValue> from = {};   ///< Inclusive, and never null.
    std::optional<ColumnValue> to = {};     ///< Inclusive, and never null.
    bool descending = false;
    std::size_t limit = 0;
    std::optional<Position> after = {}; ///< Null comes before all other values.
    ColumnValues leading = {};          ///< Has a value for each field before the last one.
    Purpose purpose = Purpose::rows;

    /// Returns whether a row meets the conditions. `values` has one for each field of the index.
    bool selects(ColumnValues const& values) const
    {
        ColumnValue const& last = values.back();
        return std::equal(leading.begin(), leading.end(), values.begin()) &&
               (equals ? last == *equals
                       : last != ColumnValue() && (!from || *from <= last) && (!to || last <= *to));
    }
};

/// Lists the keys of rows that lack the view's `completeness_mark`, in the store's order.
struct FindIncomplete {
    std::optional<std::string> after;
    std::size_t limit = 0;
    bool lists_failed = false; ///< Lists the rows whose mark has `failed_mark_value` instead.
    bool counts = false;       ///< Lets an SQL engine return the number of all such rows instead.
    bool wants_states = false; ///< Lets an SQL engine fill `ViewResult::states`.
};

/// Lists, as the keys of its rows, the names of the grain types for which `FindIncomplete` would
/// find a row. It ignores `ViewRequest::view`.
struct FindBacklogs {
    std::vector<GrainView> views; ///< Is not empty.
};

/// Sets the columns of rows, whoever owns them. It skips a row that is locked, or that has been
/// written since it was read. It is refused with `duplicate` if a unique index refuses a row, and
/// may then have filled some of the others.
struct FillColumns {
    struct Row {
        std::string key;
        std::uint64_t etag = 0;
        std::uint64_t write_id = 0; ///< After a failover, an etag can stand for another state.
        StoreColumns columns;
    };

    std::vector<Row> rows;
};

/// Creates the indexes and the SQL view that are missing or invalid, and drops those that another
/// version has created for the grain type. It is refused with `not_ready` while another process
/// does the same. It leaves the view's own unique indexes to `BuildUniqueIndex`.
struct UpdateSchema {
    /// Leaves the indexes and the view of another version in place. Two versions that run at the
    /// same time can repeat such a request without undoing each other's work.
    bool only_adds = false;
    /// Leaves the unique indexes of other versions in place, because their nodes rely on them.
    bool keeps_unique_indexes = false;
};

/// Makes the database enforce a unique index, unless it already does. It first drops what a failed
/// build has left. It is refused with `not_ready` while some row lacks a field of the index or
/// another process changes the schema, and with `duplicate` if rows share a value. The result then
/// has up to `max_rows` of these rows, ordered by their values, or none if they appeared during the
/// build.
struct BuildUniqueIndex {
    static constexpr std::size_t max_rows = 20;

    std::size_t index = 0; ///< The position in `GrainView::indexes`.
};

/// Copies the columns of all rows of these types, in one snapshot. It ignores `ViewRequest::view`.
/// Only a store in memory carries it out, because a database runs SQL on its own views.
struct CopyColumns {
    std::vector<GrainView> views;
};

/// One operation on the view of a grain type.
struct ViewRequest {
    GrainView view; ///< Its names and columns must outlive the store.
    std::variant<SelectPage, FindIncomplete, FindBacklogs, FillColumns, UpdateSchema,
                 BuildUniqueIndex, CopyColumns>
        operation;

    bool changes_schema() const
    {
        return std::holds_alternative<UpdateSchema>(operation) ||
               std::holds_alternative<BuildUniqueIndex>(operation);
    }
};

/// The outcome of a ViewRequest.
struct ViewResult {
    /// Says why a store that works has not carried out a request.
    enum class Refusal : std::uint8_t {
        none,
        not_ready,
        overloaded,
        timed_out,
        name_taken, ///< Another object of the database has the name of the SQL view.
        duplicate,  ///< Two rows have, or would have, the same value in a unique index.
        forbidden   ///< The database has rejected a change to its schema; see `failure`.
    };
    struct Row {
        std::string key;
        StoreColumns columns = {}; ///< `FindIncomplete` leaves them empty.
        RowTimes times = {};
    };

    StoreStatus status = StoreStatus::unavailable; ///< Either `done` or `unavailable`.
    Refusal refusal = Refusal::none;
    std::vector<Row> rows = {};
    StoreFailure failure = {};
    /// After `CopyColumns`, has the rows of each view by their keys.
    std::vector<std::map<std::string, StoreColumns>> columns_by_view = {};
    std::int64_t count = 0; ///< The result of `SelectPage::Purpose::count`.
    /// Is empty, or has each of `rows` without its owner and epoch. A state is whole only if it
    /// matches its checksum, because large states and appended changes are left out.
    std::vector<StoreRow> states = {};
};

} // namespace janus::detail
