//! Formats Janus source on the left and the generated C++ on the right, for comparison.
#pragma once

#include <string>
#include <string_view>

namespace janus::driver {

/// Aligns the lines of `generated` with those of `source`, using the #line directives that name
/// `source_path`. The directives are not shown. A source line without C++ gets a row of its own.
[[nodiscard]] std::string side_by_side(std::string_view source, std::string_view source_path,
                                       std::string_view generated);

} // namespace janus::driver
