//! The roles that the prelude can give to its functions.
#pragma once

#include <cstdint>

namespace janus::semantics {

/// Marks the library functions for which the compiler has a special rule.
enum class LibraryRole : std::uint8_t {
    none,
    serves_http,       ///< Its handler runs in parallel if it shares nothing.
    wraps_handler,     ///< Keeps its function arguments. Its result shares only what they share.
    serves_api,        ///< Takes the names of grains, and keeps its function argument.
    checks_password,   ///< Its `bool` must be used, even though the call has effects.
    runs_on_node,      ///< Its function argument runs on another node.
    installs_stand_in, ///< Its second argument replaces its first, a foreign function.
    makes_zero_values, ///< Its first type argument needs a zero value.
    decodes_json,      ///< Its first type argument must be readable from JSON.
    encodes_json,      ///< Its first type argument must be writable as JSON.
    iterates,          ///< Returns an iterator over its argument, and so can begin a fused chain.
    step,              ///< Only a workflow can call it; see semantics/workflow.

    calls_in_background, ///< Calls its second argument later, but not as a handler of its actor.
    converts_sql_value,  ///< Its first type argument must be a parameter of SQL.
    converts_sql_rows,   ///< Its first type argument must be a row of SQL.
};

} // namespace janus::semantics
