#include "program/nearest_option.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace janus::detail {

namespace {

// Returns the optimal string alignment distance: the number of insertions, deletions, substitutions
// and swaps of neighbouring characters that turn `left` into `right`.
std::size_t option_distance(std::string_view left, std::string_view right)
{
    std::vector table(left.size() + 1, std::vector<std::size_t>(right.size() + 1));
    for (std::size_t i = 0; i <= left.size(); ++i) {
        for (std::size_t j = 0; j <= right.size(); ++j) {
            if (i == 0 || j == 0) {
                table[i][j] = i + j;
                continue;
            }
            std::size_t const substitution = left[i - 1] == right[j - 1] ? 0 : 1;
            table[i][j] = std::min(
                {table[i - 1][j] + 1, table[i][j - 1] + 1, table[i - 1][j - 1] + substitution});
            if (i > 1 && j > 1 && left[i - 1] == right[j - 2] && left[i - 2] == right[j - 1]) {
                table[i][j] = std::min(table[i][j], table[i - 2][j - 2] + 1);
            }
        }
    }
    return table[left.size()][right.size()];
}

} // namespace

std::string suggest_option(std::string_view name, std::vector<std::string> const& known)
{
    std::string nearest;
    std::size_t limit = std::clamp<std::size_t>(name.size() / 4, 1, 3) + 1;
    for (std::string const& candidate : known) {
        if (std::size_t const distance = option_distance(name, candidate); distance < limit) {
            limit = distance;
            nearest = candidate;
        }
    }
    return nearest.empty() ? "" : fmt::format("; did you mean '{}'?", nearest);
}

} // namespace janus::detail
