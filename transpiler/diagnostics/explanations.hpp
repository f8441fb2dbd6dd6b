#pragma once

#include "diagnostics/explain.hpp"

#include <span>

namespace janus::diagnostics {

/// Return the tables that `explanation()` searches, one for each phase that reports codes.
[[nodiscard]] std::span<Explanation const> syntax_explanations() noexcept;
[[nodiscard]] std::span<Explanation const> semantic_explanations() noexcept;
[[nodiscard]] std::span<Explanation const> exposure_explanations() noexcept;

} // namespace janus::diagnostics
