#pragma once

#include <string>
#include <string_view>

namespace janus::semantics {

/// Derives the name of a test's function from the letters and digits of its title.
std::string test_name(std::string_view title);

} // namespace janus::semantics
