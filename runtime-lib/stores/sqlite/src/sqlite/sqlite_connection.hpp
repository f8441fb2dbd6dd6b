#pragma once
// Thin wrappers for the parts of SQLite's interface that the store needs. They throw SqliteError
// instead of returning result codes. This file also explains those errors, and gathers the writes
// of a commit. One thread at a time may use a connection.

#include <cstdint>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include <sqlite3.h>

namespace janus::detail {

/// A failed call of SQLite.
class SqliteError : public std::runtime_error {
public:
    SqliteError(int code, std::string const& text, int system_error = 0)
        : std::runtime_error(text), code_(code), system_error_(system_error)
    {}

    /// Returns SQLite's primary result code.
    int code() const { return code_; }
    /// Returns the underlying `errno`, or 0 if there is none.
    int system_error() const { return system_error_; }

private:
    int code_;
    int system_error_;
};

/// Gives a connection 32 MiB of cache for work on a whole table. An index leads from page to page
/// at random, and each miss costs a system call.
inline constexpr char const* large_cache_sql = "PRAGMA cache_size=-32768";

/// Owns an open database handle.
class SqliteConnection {
public:
    /// Creates the file if it is absent. A null `vfs` selects the default one.
    explicit SqliteConnection(std::string const& path, char const* vfs = nullptr);
    ~SqliteConnection();
    SqliteConnection(SqliteConnection const&) = delete;
    SqliteConnection& operator=(SqliteConnection const&) = delete;

    /// Runs one or more statements, and ignores their results.
    void run(char const* sql);
    /// Returns false on failure, instead of throwing.
    bool try_run(char const* sql) noexcept;
    /// Returns the first column of the first row of a query, or 0 if it has no rows.
    std::int64_t number(char const* sql);
    /// Returns the number of rows that the last INSERT, UPDATE or DELETE has changed.
    int changes() const;
    bool in_transaction() const;
    std::int64_t last_row_id() const;
    /// Makes statements retry for about five seconds while another connection is writing.
    void wait_when_busy();
    /// Makes all writes fail, and leaves the log as it is. Call it before the first statement.
    void forbid_changes();
    void allow_changes();
    /// Works like `forbid_changes`, and reads what it can of a file that is cut off or whose
    /// definitions are damaged.
    void only_read();
    /// Appends a large value to `to`, avoiding the extra copy that a statement would make.
    void read_blob(char const* table, char const* column, std::int64_t row_id, std::string& to);
    sqlite3* handle() const { return handle_; }

private:
    sqlite3* handle_ = nullptr;
};

/// Owns a prepared statement, whose connection must outlive it. Parameters count from 1, and
/// columns from 0.
class SqliteStatement {
public:
    SqliteStatement(SqliteConnection& connection, char const* sql);
    ~SqliteStatement();
    SqliteStatement(SqliteStatement const&) = delete;
    SqliteStatement& operator=(SqliteStatement const&) = delete;

    /// Strings are not copied, and must stay valid until `reset`. Bind them again after that.
    SqliteStatement& bind(int index, std::string_view text);
    SqliteStatement& bind_blob(int index, std::string_view bytes);
    SqliteStatement& bind_null(int index);
    SqliteStatement& bind(int index, std::uint64_t number)
    {
        return bind(index, static_cast<std::int64_t>(number));
    }
    SqliteStatement& bind(int index, std::int64_t number);

    /// Returns true if there is another result row.
    bool step();
    /// Runs a statement that returns no rows, and resets it even if it fails.
    void run();
    /// These read a column of the row that `step` has reached. NULL yields 0 or no bytes.
    std::int64_t number(int column) const;
    std::string bytes(int column) const { return std::string(view(column)); }
    /// Works like `bytes`, but the result is valid only until the next `step` or `reset`.
    std::string_view view(int column) const;
    bool is_null(int column) const;
    /// Ends the present run, so that the statement can run again.
    void reset() noexcept;

private:
    // SQLite keeps a value until the next one is bound, so an equal value needs no call.
    struct Binding {
        enum class Kind : std::uint8_t { null, number, string } kind = Kind::null;
        std::int64_t number = 0;

        friend bool operator==(Binding const&, Binding const&) = default;
    };

    void check(int code) const;
    Binding& binding(int index) { return bindings_.at(static_cast<std::size_t>(index)); }

    SqliteConnection& connection_;
    sqlite3_stmt* statement_ = nullptr;
    std::vector<Binding> bindings_; // by the index of the parameter
};

// -- explanations

inline constexpr char const* damage_hint =
    "Restore it from a backup. `janusc state verify` names the damaged grains, and `janusc state "
    "dump` rescues the others.";

struct Explanation {
    std::string why;
    std::string hint;
};

/// Explains an error to the person who runs the program, with its cause and a hint.
Explanation explain(SqliteError const& error);

/// Returns the path and the explanation as one line for the log.
std::string log_line_for(std::string const& path, SqliteError const& error);

// -- gathered writes

/// SQLite makes two system calls for each page that a commit adds to its write-ahead log. While a
/// GatheredWrites object exists, adjacent writes are buffered until the sync and written in one
/// call. Use it only around a COMMIT that syncs. That is safe because SQLite shows the pages to
/// other connections only after the sync, and a commit that does not reach the sync has failed.
class GatheredWrites : sqlite3_io_methods {
public:
    /// The caller provides `buffer`, so that its memory is reused between commits.
    GatheredWrites(sqlite3* database, std::string& buffer);
    ~GatheredWrites() { end(); }
    GatheredWrites(GatheredWrites const&) = delete;
    GatheredWrites& operator=(GatheredWrites const&) = delete;

private:
    static GatheredWrites& of(sqlite3_file* log);
    template <auto method, class... Arguments>
    static int flush_and_call(sqlite3_file* log, Arguments... arguments);

    int call(auto method, auto... arguments);
    int write(void const* bytes, int size, sqlite3_int64 offset);
    int flush();
    void end();

    sqlite3_file* log_ = nullptr;
    sqlite3_io_methods const* real_ = nullptr;
    std::string& buffer_;
    sqlite3_int64 end_ = 0; // the file offset at which the buffered bytes end
};

} // namespace janus::detail
