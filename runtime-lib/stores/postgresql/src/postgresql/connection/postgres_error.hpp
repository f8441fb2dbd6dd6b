#pragma once
// The errors of PostgreSQL: what each one means for the store, and how it is explained to the
// person who runs the program. No explanation reveals a password.

#include <cstdint>
#include <stdexcept>
#include <string>

namespace janus::detail {

/// The SQLSTATE of a connection that is refused at a limit.
inline constexpr char const* too_many_connections = "53300";

/// An error of the server or of the connection to it.
class PostgresError : public std::runtime_error {
public:
    /// Tells what the store can do about an error.
    enum class Kind : std::uint8_t {
        // The transaction was rolled back, and the session can still be used.
        locked,    ///< Another session holds a lock that the transaction needs.
        bad_row,   ///< One of the rows is refused, unless the server refuses all writes.
        exhausted, ///< The server lacks space, memory or time, perhaps only for one of the rows.
        // The transaction was rolled back, and a new session may succeed.
        read_only, ///< The server is no longer the primary.
        refused,   ///< Any other error of the server, such as a missing permission.
        // The transaction may have been committed, and the session must be closed.
        disconnected, ///< The connection failed or was given up.
        timed_out,    ///< The server did not respond in time.
        warned        ///< The server has warned that the commit may not have been replicated.
    };

    /// Describes an error that the server has reported with the code `sqlstate`.
    PostgresError(std::string const& text, std::string sqlstate, std::string constraint = {});
    /// Describes an error that the client has found. `hint` replaces the usual advice.
    PostgresError(std::string const& text, Kind kind, std::string hint = {})
        : std::runtime_error(text), kind_(kind), hint_(std::move(hint))
    {}

    Kind kind() const { return kind_; }
    /// Returns the SQLSTATE, or an empty string if the error has none.
    std::string const& sqlstate() const { return sqlstate_; }
    /// Returns the name of the violated constraint, or an empty string.
    std::string const& constraint() const { return constraint_; }
    /// Returns whether the code is of the class XX, with which the server reports corrupt data.
    bool is_damaged_page() const { return sqlstate_.starts_with("XX"); }
    /// Returns whether a connection was refused because too many are open.
    bool is_connection_limit() const;
    /// These two select the groups of `Kind`.
    bool ends_session() const { return kind_ >= Kind::read_only; }
    bool may_have_committed() const { return kind_ >= Kind::disconnected; }

    /// Returns the same error with another kind, and with `prefix` before its text.
    PostgresError as(Kind kind, std::string const& prefix = {}) const;

    /// Returns the first line of the error, shortened if the server has quoted a long value.
    std::string cause() const;
    /// Returns a sentence that says what to do.
    std::string hint() const;

private:
    std::string sqlstate_;
    Kind kind_;
    std::string hint_;
    std::string constraint_;
};

/// Returns one line for the log, with the URL, the cause and a hint.
std::string log_line_for(std::string const& url, PostgresError const& error);

} // namespace janus::detail
