//! The long explanations of the diagnostic codes, which `janusc explain` prints.
#pragma once

#include <string>
#include <string_view>

#include "diagnostics/diagnostics.hpp"

namespace janus::diagnostics {

/// What `janusc explain CODE` prints about a code. The data is constant.
struct Explanation {
    Code code;
    /// A sentence or two about the problem and its solution.
    std::string_view text;
    /// A program that produces this diagnostic, or the empty string if there is no short example.
    std::string_view example;
};

/// Returns the explanation of a code, or null if the code has none.
[[nodiscard]] Explanation const* explanation(Code code) noexcept;

/// Returns the title, the explanation and the indented example as text that ends with a newline.
[[nodiscard]] std::string explanation_page(Code code);

} // namespace janus::diagnostics
