//! Under which name or tag a field or case is stored: `@was("old")`, `@tag(7)`. Two of one type
//! must not have the same tag, which may be a hash of the name. Reports what is misspelt or
//! clashes.
#pragma once

#include "semantics/environment/environment.hpp"

#include <string_view>
#include <vector>

namespace janus::semantics {

/// The stored name or tag that the annotations give; empty if none. Other annotations are not
/// looked at.
std::string_view read_stored_name(Environment& environment, ast::List<ast::Annotation> annotations);

/// Returns whether `@name` or `@was` may give this name. It must not be empty, begin with `#`, or
/// contain a quote, a backslash or a control character.
bool is_valid_stored_name(std::string_view name);

struct StoredName {
    std::string_view name;
    std::string_view stored_as;
    Span span;
};
/// The fields or cases of one type.
void check_stored_names(Environment& environment, std::vector<StoredName> const& names);

} // namespace janus::semantics
