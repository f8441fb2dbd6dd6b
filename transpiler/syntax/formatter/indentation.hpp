#pragma once

#include "syntax/lexer/token.hpp"

#include <cstdint>
#include <utility>
#include <vector>

namespace janus::syntax {

/// Tracks open brackets and blocks to compute the indentation level of each line. The caller must
/// pass every line in order.
class Indentation {
public:
    /// `shared_ends` holds the offset after each `end` that closes both a `receive` and its actor.
    Indentation(TokenList const& list, std::vector<std::uint32_t> shared_ends)
        : list_(list), shared_ends_(std::move(shared_ends))
    {}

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
        TokenKind opening{};
        std::uint32_t base = 0;       // level of the line that opened it
        bool list = false;            // a trailing comma does not continue the line
        std::uint32_t flat_ifs = 0;   // the number of `if`s that have no block yet
        bool shared_do = false;       // the next `do` belongs to an `else` and opens no block
        bool branch = false;          // these are the braces of an `if`
        bool list_head = false;       // the body of a `match`, `struct`, … comes next
        bool match_head = false;      // that head is a `match`, whose value may be a literal
        std::uint32_t head_level = 0; // level of the statement that began that head
    };

    [[nodiscard]] TokenKind kind(std::uint32_t token) const { return list_.kinds[token]; }
    [[nodiscard]] bool closes(std::uint32_t token) const;
    [[nodiscard]] bool middle_else(std::uint32_t token) const;
    [[nodiscard]] bool braces_follow(std::uint32_t token) const;
    [[nodiscard]] bool heads_block(std::uint32_t token) const;
    [[nodiscard]] bool continues(std::uint32_t first) const;
    [[nodiscard]] bool ends_parameters(std::uint32_t last) const;
    [[nodiscard]] bool leaves_statement_open(std::uint32_t last) const;
    [[nodiscard]] bool begins_operator(std::uint32_t first) const;
    [[nodiscard]] bool arm(std::uint32_t first) const;
    /// Returns whether the line begins with the body of an arm.
    [[nodiscard]] bool after_arrow(std::uint32_t first) const;
    [[nodiscard]] bool operand_expected(std::uint32_t token) const;
    [[nodiscard]] bool is_value(std::uint32_t token) const;
    void open_body(std::uint32_t token, std::uint32_t level, bool literal);
    void advance(std::uint32_t token, std::uint32_t level);
    void open(TokenKind opening, std::uint32_t level, bool list);
    [[nodiscard]] bool shared_end(std::uint32_t token) const;
    void close(std::uint32_t token);
    Frame& top() { return frames_.empty() ? file_ : frames_.back(); }
    [[nodiscard]] Frame const& top() const { return frames_.empty() ? file_ : frames_.back(); }

    TokenList const& list_;
    std::vector<std::uint32_t> shared_ends_;
    std::vector<Frame> frames_;
    Frame file_;
    std::uint32_t line_level_ = 0; // level of the line that began the current statement
    bool head_statement_ = false;  // that statement began with `if`, `while`, …
    bool head_open_ = false;       // the body of a declaration comes next
    bool branch_closed_ = false;   // the latest closer ended the braces of an `if`
};

} // namespace janus::syntax
