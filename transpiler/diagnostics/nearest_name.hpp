//! Finds the name that the programmer probably meant, for "did you mean" suggestions.
#pragma once

#include "diagnostics/diagnostics.hpp"

#include <cstddef>
#include <string_view>
#include <vector>

namespace janus::diagnostics {

/// Returns the candidate that is most similar to `wanted`, allowing one edit in a short word and
/// two in a long word. Otherwise returns the Janus equivalent of a name from another language, such
/// as `len` for `size`, or the empty string.
std::string_view nearest_name(std::string_view wanted,
                              std::vector<std::string_view> const& candidates);

/// Searches both lists. A name from `preferred` wins unless a name from `others` is more similar.
std::string_view nearest_name(std::string_view wanted,
                              std::vector<std::string_view> const& preferred,
                              std::vector<std::string_view> const& others);

/// Adds "did you mean `name`?" to `problem` if a candidate is similar. Returns whether it did.
bool suggest_nearest(Diagnostic& problem, std::string_view wanted,
                     std::vector<std::string_view> const& candidates);

/// Returns how many insertions, deletions, substitutions and swaps of adjacent letters turn `left`
/// into `right` (the optimal string alignment distance).
std::size_t edit_distance(std::string_view left, std::string_view right);

} // namespace janus::diagnostics
