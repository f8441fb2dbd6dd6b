//! Reads `@was("old")` and `@tag(7)`, which set the name or tag under which a field or a case is
//! stored. Without `@tag`, the tag is a hash of the name. Tags must be unique within a type.
#pragma once

#include "semantics/environment/environment.hpp"

#include <string_view>
#include <vector>

namespace janus::semantics {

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

} // namespace janus::semantics
