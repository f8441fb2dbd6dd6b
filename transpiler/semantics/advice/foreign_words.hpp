//! Advice for keywords and names from other languages that have no direct equivalent in Janus.
#pragma once

#include <string_view>

namespace janus::semantics {

/// Returns the help text for a word such as `new` or `lambda`, or an empty string if there is none.
std::string_view advice_for(std::string_view word);

} // namespace janus::semantics
