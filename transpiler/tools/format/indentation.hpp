#pragma once

#include "syntax/concrete_tree.hpp"

#include <cstdint>
#include <set>
#include <vector>

namespace janus::syntax {

/// Computes the indentation level of each line from the blocks and brackets of the syntax tree. The
/// caller must pass every line in order.
class Indentation {
public:
    explicit Indentation(ConcreteTree const& tree);

    /// Returns the level of the line with the tokens `[first, last)`, and records what the line
    /// opens and closes.
    [[nodiscard]] std::uint32_t next_line(std::uint32_t first, std::uint32_t last);

    /// Returns the level inside the innermost open block or bracket.
    [[nodiscard]] std::uint32_t inside() const
    {
        return frames_.empty() ? 0 : frames_.back().base + 1;
    }

    /// Returns the level for a comment above the line that begins with token `first`.
    [[nodiscard]] std::uint32_t before(std::uint32_t first) const;

private:
    struct Frame {
        NodeView owner;
        std::uint32_t base = 0;            // the level of its closing token
        std::uint32_t statement_level = 0; // of the statement around it
    };

    [[nodiscard]] bool opens(std::uint32_t token) const;
    [[nodiscard]] std::size_t closed_by(std::uint32_t token) const;
    [[nodiscard]] bool divides_block(std::uint32_t token) const;
    [[nodiscard]] std::uint32_t head_of(std::uint32_t opener) const;
    [[nodiscard]] bool continues(std::uint32_t first) const;
    [[nodiscard]] bool leaves_statement_open(std::uint32_t last) const;

    ConcreteTree const& tree_;
    std::set<std::uint32_t> shared_ends_; // the tokens that close both a `receive` and its actor
    std::vector<Frame> frames_;
    std::vector<std::uint32_t> levels_; // for each token so far, the level of its line
    std::uint32_t statement_level_ = 0; // of the line that began the current statement
};

} // namespace janus::syntax
