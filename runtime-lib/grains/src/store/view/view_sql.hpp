#pragma once
// ViewSql spells the SQL expressions of one view for one engine. Indexes, queries and the SQL view
// all take them from here, because an index serves only an expression with the same spelling.

#include <string>
#include <string_view>
#include <vector>

#include "store/view/sql_dialect.hpp"
#include "store/view/view_request.hpp"
#include "store/view/view_script.hpp"

namespace janus::detail {

/// A statement with two parameters, either of which it may leave unused. The first is a JSON object
/// with the limit and the values to compare, and the second is a key. The text contains no
/// such argument, so a prepared statement serves all requests of one form.
struct ViewStatement {
    std::string sql;
    std::string values = "{}";
    std::string key = {};
};

struct ViewIndex {
    std::string name;
    std::string definition; ///< What follows the name in CREATE INDEX.
};

class ViewSql {
public:
    ViewSql(GrainView const& view, SqlDialect const& dialect) : view_(view), dialect_(dialect) {}

    /// Returns a statement that yields a row if some grain lacks the indexed column.
    ViewStatement find_unready(std::size_t column) const;
    /// Returns statements that each read one range of an index, and yield the key and both JSON
    /// objects. Their rows, in this order and cut to the limit, are the page.
    std::vector<ViewStatement> select(SelectPage const& page) const;
    /// Returns a statement that yields keys. Its parameters do not depend on the view.
    ViewStatement find_incomplete(FindIncomplete const& search) const;

    /// Returns the name of the table that has the rows of the grain type.
    std::string table() const;
    /// Returns how the names of the grain type's indexes begin, in every version of the program.
    std::string name_prefix() const;
    std::vector<ViewIndex> indexes() const;
    /// Returns the SELECT statement that defines the SQL view.
    std::string view_definition() const;
    /// Returns the mark that the SQL view carries in a comment. It distinguishes our views from
    /// those of other people, which are never dropped, and the present definition from earlier
    /// ones.
    std::string view_mark() const;

private:
    using Terms = std::vector<std::string>;

    Terms terms_of(ViewColumn const& column, std::string_view object, std::string_view name,
                   std::string_view fallback = {}) const;
    Terms indexed_terms_of(ViewColumn const& column) const;
    std::string compare(ViewColumn const& column, std::string_view relation,
                        std::string_view parameter) const;
    std::string shown_value_of(ViewColumn const& column) const;
    std::string key_if_row_has(ViewColumn const& column) const;
    std::string mark() const;
    std::string is_incomplete() const;
    std::string order_of(Terms fixed, Terms const& others, bool descending) const;
    std::string select_where(std::string_view columns, std::string const& condition,
                             std::string const& order) const;
    ViewIndex index(std::string_view label, Terms const& terms, std::string const& condition) const;
    ViewIndex index_of(ViewColumn const& column) const;
    ViewStatement select_equal(SelectPage const& page, ColumnValue const& value,
                               std::string const* after_key) const;
    ViewStatement select_range(SelectPage const& page, ColumnValue const* after_value) const;

    GrainView const& view_;
    SqlDialect const& dialect_;
};

/// Encloses `text` in `quote`, which is `'` for a literal and `"` for a name.
std::string quote_sql(std::string_view text, char quote);
/// Returns eight hexadecimal digits that depend on `text`.
std::string fingerprint_of(std::string_view text);

} // namespace janus::detail
