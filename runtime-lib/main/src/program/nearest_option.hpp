#pragma once
// Finds the option that a misspelt name probably means.

#include <string>
#include <string_view>
#include <vector>

namespace janus::detail {

/// Returns a phrase such as "; did you mean 'store'?", or the empty string if none of the `known`
/// names is within a few edits of `name`.
std::string suggest_option(std::string_view name, std::vector<std::string> const& known);

} // namespace janus::detail
