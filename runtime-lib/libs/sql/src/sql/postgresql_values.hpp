#pragma once
// Converts parameters, results and errors between Janus and the text format of PostgreSQL. Unlike
// the binary format, that one lets a `String` carry a value of any type.

#include <optional>
#include <string>
#include <vector>

#include <janus/sql.hpp>

#include "postgresql/connection/pipeline.hpp"

namespace janus::detail {

/// The numbers of the built-in types in pg_type.
namespace pg_type {
inline constexpr std::uint32_t boolean = 16, bytea = 17, int8 = 20, int2 = 21, int4 = 23, text = 25,
                               oid = 26, float4 = 700, float8 = 701, timestamptz = 1184,
                               timestamptz_array = 1185, numeric = 1700;
}

/// Returns the text of each parameter, or nothing for NULL. Throws SqlError.
std::vector<std::optional<std::string>> postgresql_parameters(List<SqlValue> const& values);

/// Wraps a result, whose values are converted when they are read. `zone` is the session's.
SqlRows postgresql_rows(Pipeline::Rows rows, std::string_view zone);

/// Converts an error that the server has reported, and removes the parameters that it quotes.
SqlError postgresql_refusal(PostgresError const& error, List<SqlValue> const& parameters);

/// Queues the preparation of a statement, and declares the types of its integers and times. The
/// server would otherwise compare them as text wherever it cannot infer a type, and would drop the
/// offset of a time that meets a column without a zone.
void prepare_postgresql_statement(Pipeline& server, char const* name,
                                  SqlStatement const& statement);

/// Queues statements that fail if the server would read `Bytes` or a float as text, a list as
/// anything but an array, or the backslashes of a `String` as the escapes of bytea. Queues nothing
/// unless the statement has such a parameter.
void queue_postgresql_type_check(Pipeline& server, SqlStatement const& statement);

} // namespace janus::detail
