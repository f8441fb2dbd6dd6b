#pragma once
// Encodes the change of `janusc state set`. The store cannot say which version of the program will
// read the row next, so the change must mean the same to all versions that may do so.

#include <span>
#include <string>

#include "schema/schema.hpp"

namespace janus::tool {

struct FieldEdit {
    std::string change; ///< Is to be appended to the row's bytes.
    std::string layout; ///< Replaces the row's layout.
};

/// `place` has the names or `#TAG`s of nested fields in `schema`, with dots between them. `value`
/// is JSON, or `absent` for the outer null of `??T`. `all` has the schemas in the store, the
/// preferred ones first. Throws Problem if the place is ambiguous, or if every type of the field
/// would make the row unreadable for a version that can read it now.
FieldEdit plan_field_edit(schema::Schema const& schema, std::span<schema::Schema const> all,
                          std::string const& layout, std::string const& place,
                          std::string const& value);

} // namespace janus::tool
