#pragma once
// What an engine contributes to the SQL of views. The name of an index depends on the text of its
// definition, so any change to that text makes existing stores rebuild the index.

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <janus/grain_view.hpp>

namespace janus::detail {

/// The first and the last microsecond of the years 1 to 9999, which every client of SQL can read.
inline constexpr std::int64_t min_shown_time = -62'135'596'800'000'000;
inline constexpr std::int64_t max_shown_time = 253'402'300'799'999'999;

/// Holds the pieces of a dialect that do not depend on a view.
struct SqlPhrases {
    std::string table_prefix;        ///< Precedes `table_name_of` in the name of a type's table.
    std::string values_parameter;    ///< `ViewStatement::values`, as a JSON object.
    std::string key_parameter;       ///< `ViewStatement::key`, comparable with the column `key`.
    std::string index_manner = {};   ///< Follows CREATE INDEX and DROP INDEX.
    bool orders_by_constant = false; ///< ORDER BY must include a column that WHERE has fixed.
    std::string begin_writing;       ///< Begins a transaction that changes the schema.
};

/// Spells the SQL in which engines differ. Any thread may use a dialect.
class SqlDialect {
public:
    /// Returns the member `name` of a JSON object. `arrow` is `->` for JSON or `->>` for a value.
    virtual std::string member(std::string_view object, std::string_view arrow,
                               std::string_view name) const = 0;
    /// Works like `member`, but yields the member `fallback`, unless that is empty, in place of
    /// null.
    std::string member_or(std::string_view object, std::string_view arrow, std::string_view name,
                          std::string_view fallback) const
    {
        std::string const first = member(object, arrow, name);
        return fallback.empty()
                   ? first
                   : "coalesce(" + first + ", " + member(object, arrow, fallback) + ')';
    }
    /// Returns what `member_or` does, in a form that sorts as values of `type` do. A cast cannot
    /// fail, not even on a row of another version, because a JSON name includes its value's type.
    virtual std::string comparable(ColumnType type, std::string_view object, std::string_view name,
                                   std::string_view fallback) const = 0;
    /// Converts a result of `comparable` into what the SQL view shows. A timestamp keeps its order,
    /// and is clamped to the range from `min_shown_time` to `max_shown_time`. Indexes hold the
    /// result, so it must be the same in every version of the database.
    virtual std::string shown(ColumnType type, std::string const& value) const = 0;
    /// Converts an integer from `indexed_json` back into its float, without any rounding.
    virtual std::string real_from_bits(std::string const& bits) const = 0;
    /// Returns `SELECT … FROM …` for the key and `columns`. It mentions both parameters, so that
    /// they can always be bound.
    virtual std::string select_rows(std::string_view table, std::string_view columns) const = 0;
    /// Returns a query that yields a row if some grain meets `condition`. The index `index_name`
    /// finds such grains in the given `order`, but may not be built yet.
    virtual std::string select_any(std::string_view table, std::string_view condition,
                                   std::string_view order, std::string_view index_name) const = 0;
    /// Returns a statement that creates the table of a grain type, unless it exists.
    virtual std::string create_table(std::string_view grain_type) const = 0;
    /// Returns a query that yields the fields of one `SchemaObject` in each row.
    virtual std::string select_schema_objects(GrainView const& view) const = 0;
    /// Returns the statements that record the mark of a new view, if the database drops the comment
    /// in its definition.
    virtual std::vector<std::string> record_mark(std::string_view quoted_name,
                                                 std::string_view mark) const = 0;
    /// Returns statements that create the SQL view, can be repeated, and spare the objects of
    /// others.
    virtual std::vector<std::string> create_view_guarded(GrainView const& view) const = 0;

    SqlPhrases const phrases;

protected:
    explicit SqlDialect(SqlPhrases own_phrases) : phrases(std::move(own_phrases)) {}
    ~SqlDialect() = default;
};

} // namespace janus::detail
