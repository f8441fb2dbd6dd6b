//! Reads the annotations that give a declaration another name outside the program: in a store,
//! between nodes, or in JSON.
#pragma once

#include "semantics/declare/declarations.hpp"

#include <string_view>
#include <vector>

namespace janus::semantics {

// -- stored names
// Reads `@was("old")` and `@tag(7)`, which set the name or tag under which a field or a case is
// stored. Without `@tag`, the tag is a hash of the name. Tags must be unique within a type.

/// Returns the name from `@was`, "#7" for `@tag(7)`, or an empty string if there is neither. Other
/// annotations are ignored.
std::string_view read_stored_name(Environment& environment, ast::List<ast::Annotation> annotations);

/// Returns whether `@name` or `@was` may give this name. It must not be empty, begin with `#` or
/// with the runtime's `@`, or contain a quote, a backslash or a control character.
bool is_valid_stored_name(std::string_view name);

struct StoredName {
    std::string_view name;
    std::string_view stored_as;
    Span span;
};
/// Reports the fields or cases of one type that have the same tag.
void check_stored_names(Environment& environment, std::vector<StoredName> const& names);

// -- message names
// Reads `@name` and `@was` on message types. Nodes identify a message type by these names.

/// Sets the names of all message types, and reports two types that share a name.
void read_message_names(Environment& environment, Declarations const& declarations);

// -- JSON names
// Reads `@json("name")`, which gives a field or a case a different name in JSON.

/// Sets `json_name` of the fields of a struct, and reports malformed and duplicate names.
void read_json_names(Environment& environment, Struct& structure, ast::Struct const& syntax);

/// Sets `json_name` of the cases and their fields, which must still be parallel to `syntax`.
void read_json_names(Environment& environment, Variants& variants, ast::Variants const& syntax);

} // namespace janus::semantics
