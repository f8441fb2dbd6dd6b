#pragma once
// Compares two encoded records by the schema of the first. Fields are matched by their tags, so a
// renamed, widened or added field is not a change.

#include "schema/schema.hpp"

namespace janus::tool {

struct ValueChange {
    std::string path;   ///< Such as `.lines[].price`, as `schema diff` writes it.
    std::string before; ///< A short text, in which secrets are masked.
    std::string after;  ///< Empty if the second record lacks the field.
    bool is_integer = false;
    std::uint32_t holder = 0; ///< These two identify a lacking field, as for RequiredFields.
    std::uint32_t tag = 0;
};

/// Returns the first change at each path.
std::vector<ValueChange> value_changes(schema::Type type, schema::SchemaLookup const& lookup,
                                       std::string_view before, std::string_view after);

} // namespace janus::tool
