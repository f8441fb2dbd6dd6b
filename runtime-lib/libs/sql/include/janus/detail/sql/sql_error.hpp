#pragma once
// The error type of SQL statements.

#include <array>
#include <cstdint>
#include <string_view>

#include <boost/core/nvp.hpp>

#include <janus/error.hpp>
#include <janus/string.hpp>
#include <janus/values/reflection/type_info.hpp>
#include <janus/values/variant.hpp>

namespace janus {

/// The reason why a statement or a transaction failed. It has the shape of a generated `error`
/// type. Nothing was committed unless the case is `OutcomeUnknown` or `Mismatch`.
struct SqlError {
#define JANUS_SQL_CASE(Name)                                                \
    struct Name {                                                           \
        String message;                                                     \
        String sqlstate = {};                                               \
        friend bool operator==(Name const&, Name const&) = default;         \
        template <class Archive> void serialize(Archive& archive, unsigned) \
        {                                                                   \
            archive& boost::serialization::make_nvp("message", message);    \
            archive& boost::serialization::make_nvp("sqlstate", sqlstate);  \
        }                                                                   \
    }
#define JANUS_SQL_VIOLATION(Name)                                              \
    struct Name {                                                              \
        String message;                                                        \
        String sqlstate = {};                                                  \
        String constraint = {};                                                \
        friend bool operator==(Name const&, Name const&) = default;            \
        template <class Archive> void serialize(Archive& archive, unsigned)    \
        {                                                                      \
            archive& boost::serialization::make_nvp("message", message);       \
            archive& boost::serialization::make_nvp("sqlstate", sqlstate);     \
            archive& boost::serialization::make_nvp("constraint", constraint); \
        }                                                                      \
    }
    /// The database cannot be reached, or the connection was lost before a commit.
    JANUS_SQL_CASE(Unavailable);
    /// No connection of the pool became free in time.
    JANUS_SQL_CASE(Overloaded);
    /// The database has ended a statement that took too long.
    JANUS_SQL_CASE(Timeout);
    /// The reply of the database was lost, so the changes may have been committed.
    JANUS_SQL_CASE(OutcomeUnknown);
    /// The work has collided with another transaction, and may succeed if it is repeated.
    JANUS_SQL_CASE(Conflict);
    /// A primary key or a unique index already has the value.
    JANUS_SQL_VIOLATION(Duplicate);
    /// Another constraint is violated.
    JANUS_SQL_VIOLATION(Constraint);
    /// The statement has run, but its rows do not fit the requested type.
    JANUS_SQL_CASE(Mismatch);
    /// The statement, a parameter or the address of the database is invalid.
    JANUS_SQL_CASE(Rejected);
#undef JANUS_SQL_CASE
#undef JANUS_SQL_VIOLATION
    /// Names the cases, in the order of the alternatives of `value`.
    enum class Case : std::uint8_t {
        Unavailable,
        Overloaded,
        Timeout,
        OutcomeUnknown,
        Conflict,
        Duplicate,
        Constraint,
        Mismatch,
        Rejected
    };

    /// Holds the current case.
    Variant<Unavailable, Overloaded, Timeout, OutcomeUnknown, Conflict, Duplicate, Constraint,
            Mismatch, Rejected>
        value;

    /// Returns what has failed and where.
    String message() const;
    /// Returns the database's code for the error, such as `23505`, or an empty string.
    String sqlstate() const;
    /// Returns the text that `println` shows, which has the name of the case and the message.
    friend String janus_text(SqlError const& error);
    friend bool operator==(SqlError const&, SqlError const&) = default;
};

template <> struct type_info<SqlError> {
    static constexpr std::string_view name = "SqlError";
    static constexpr bool may_skip_defaults = true;
    static constexpr bool is_error = true;
    static ErrorCodec const codec;
    static constexpr std::array<std::string_view, 9> cases{
        "Unavailable", "Overloaded", "Timeout",  "OutcomeUnknown", "Conflict",
        "Duplicate",   "Constraint", "Mismatch", "Rejected"};
};
extern template Error detail::declared_error(SqlError const&);

} // namespace janus
