#include "changed_lines.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace janus::tool {

// A longer list would bury the other findings.
constexpr std::size_t max_shown_lines = 12;

// This is the textbook search for a longest common subsequence.
std::string changed_lines(std::string_view title, std::vector<SourceLine> const& before,
                          std::vector<SourceLine> const& now)
{
    std::vector common(before.size() + 1, std::vector<std::uint32_t>(now.size() + 1));
    for (std::size_t left = before.size(); left-- > 0;) {
        for (std::size_t right = now.size(); right-- > 0;) {
            common[left][right] = before[left].text == now[right].text
                                      ? common[left + 1][right + 1] + 1
                                      : std::max(common[left + 1][right], common[left][right + 1]);
        }
    }
    std::string text;
    std::size_t count = 0;
    auto const show = [&](char sign, SourceLine const& line) {
        if (++count <= max_shown_lines) {
            text += fmt::format("\n    {} {}: {}", sign, line.place, line.text);
        }
    };
    for (std::size_t left = 0, right = 0; left < before.size() || right < now.size();) {
        bool const has_both = left < before.size() && right < now.size();
        if (has_both && before[left].text == now[right].text) {
            ++left;
            ++right;
        } else if (has_both ? common[left + 1][right] >= common[left][right + 1]
                            : left < before.size()) {
            show('-', before[left++]);
        } else {
            show('+', now[right++]);
        }
    }
    if (count > max_shown_lines) {
        text += fmt::format("\n    and {} more lines", count - max_shown_lines);
    }
    return count == 0 ? "" : fmt::format("\n  {}:{}", title, text);
}

} // namespace janus::tool
