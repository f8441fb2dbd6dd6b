//! Ranges of source text, by which tokens, nodes and diagnostics refer to their files.
#pragma once

#include <algorithm>
#include <cstdint>

namespace janus::source {

/// A range of source text: the byte offsets `[begin, end)` in the file with index `file`.
/// `SourceFile::position` converts an offset to a line and a column.
struct Span {
    std::uint32_t file = 0;
    std::uint32_t begin = 0;
    std::uint32_t end = 0;

    friend constexpr bool operator==(Span, Span) = default;

    [[nodiscard]] constexpr std::uint32_t size() const noexcept { return end - begin; }
    [[nodiscard]] constexpr bool empty() const noexcept { return begin == end; }

    /// Returns whether `inner` is entirely inside this span.
    [[nodiscard]] constexpr bool contains(Span inner) const noexcept
    {
        return file == inner.file && begin <= inner.begin && inner.end <= end;
    }
};

/// Returns the smallest span that covers both spans, which must be in the same file.
[[nodiscard]] constexpr Span join(Span first, Span second) noexcept
{
    return {first.file, std::min(first.begin, second.begin), std::max(first.end, second.end)};
}

} // namespace janus::source
