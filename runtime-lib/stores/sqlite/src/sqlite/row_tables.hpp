#pragma once
// A grain type that exposes fields has a table of its own, because SQLite opens all indexes of a
// table to insert a row or to change its indexed fields. The other types share the table `grains`.
// `janus_types` lists the types that have moved (decision 230). Everything here throws SqliteError.

#include <map>
#include <string>
#include <string_view>

#include "sqlite/sqlite_connection.hpp"

namespace janus::detail {

/// Returns a statement that creates an empty table of rows, unless it exists.
std::string create_row_table_sql(std::string_view table);
/// Creates `grains` and `janus_types`, inside the caller's transaction.
void create_shared_table(SqliteConnection& connection);
bool has_own_table(SqliteConnection& connection, std::string_view type);
/// Returns whether `grains` has more than `count` rows of the type.
bool has_more_shared_rows(SqliteConnection& connection, std::string_view type, std::int64_t count);
/// Moves the type's rows into a table of its own in one transaction, unless another connection has
/// done so. After an error, the caller must roll back.
void move_to_own_table(SqliteConnection& connection, std::string_view type);

/// Prepares the statements of one connection for the tables that have the rows. A statement is
/// written for `grains`, and identified by the address of its text, which must therefore be static.
class RowTables {
public:
    explicit RowTables(SqliteConnection& connection);

    /// Finds out which types have moved. Call it in each transaction before the next two methods.
    /// It invalidates the statements that they have returned.
    void refresh();
    /// Returns whether `refresh` has ever succeeded.
    bool is_known() const { return schema_version_ >= 0; }
    /// Returns the statement for the table that has the rows of `type`.
    SqliteStatement& statement(std::string_view type, char const* sql);
    /// Returns the UNION ALL of `select` for all tables, followed by `ending`. With ORDER BY in
    /// `ending`, SQLite merges the parts and reads only as much of each as it needs.
    SqliteStatement& union_of(char const* select, std::string_view ending = {});
    /// Resets all statements. After an error, the transaction cannot end until this is called.
    void reset() noexcept;

private:
    using Statements = std::map<char const*, SqliteStatement>;
    struct Table {
        std::string name;
        Statements statements = {};
    };

    SqliteConnection& connection_;
    SqliteStatement read_schema_version_;
    std::int64_t schema_version_ = -1; // as of the last refresh
    Table shared_{"grains"};
    std::map<std::string, Table, std::less<>> own_;      // by name
    std::map<std::string, Table*, std::less<>> by_type_; // is filled on demand
    Statements unions_;
};

} // namespace janus::detail
