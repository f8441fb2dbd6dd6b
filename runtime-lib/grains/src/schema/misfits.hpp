#pragma once
// Finds the changes after which a program would look for its stored state in the wrong place. The
// start of a program, `janusc schema diff` and the rehearsal all judge by these functions, which
// throw if a schema is malformed. Any thread may call them.

#include <string>
#include <vector>

#include "schema/schema.hpp"

namespace janus::schema {

struct Misfit {
    std::string place; ///< Such as `bank.Account.coins`.
    std::string text;  ///< What would go wrong, and the cure.
};

/// Returns the changes by which a stored key would name another grain, or none.
std::vector<Misfit> find_key_misfits(Schema const& before, Schema const& now);

/// Returns the stored fields and cases that vanish while another appears beside them, unless a
/// `migrate` step or `@ignores` accounts for them.
std::vector<Misfit> find_renames(Schema const& before, Schema const& now);

/// Follows the description of a change that makes the entries of a table unreadable.
inline constexpr std::string_view needs_new_table =
    "; `migrate` never visits the entries of a table, so keep this table as it was, add a field "
    "with another name, and move the entries in ordinary turns";

/// Returns the changes after which no entry of a stored table could be read.
std::vector<Misfit> find_table_misfits(Schema const& before, Schema const& now);

/// Returns both schemas once for each type argument that they share, with that argument bound.
std::vector<std::pair<Schema, Schema>> bind_shared_arguments(Schema const& before,
                                                             Schema const& now);

} // namespace janus::schema
