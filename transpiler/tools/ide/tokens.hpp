//! The tokens around a position. They answer questions about code that is too incomplete to parse.
#pragma once

#include "syntax/lexer/lexer.hpp"

namespace janus::ide {

using syntax::no_token;
using syntax::TokenKind;

/// The tokens of one file, which must outlive them. An index may be out of range, so that callers
/// can look before the first token and after the last one. Such a token is an empty `end_of_file`.
class Tokens {
public:
    explicit Tokens(source::SourceFile const& file);

    [[nodiscard]] std::uint32_t size() const { return lexed_.list.size(); }
    [[nodiscard]] TokenKind kind(std::uint32_t index) const;
    [[nodiscard]] source::Span span(std::uint32_t index) const;
    [[nodiscard]] std::string_view text(std::uint32_t index) const;
    [[nodiscard]] bool is_word(std::uint32_t index) const { return syntax::is_word(kind(index)); }
    /// Returns whether the token is `.` or `?.`.
    [[nodiscard]] bool is_dot(std::uint32_t index) const;

    /// Returns the first token that begins at the offset or after it.
    [[nodiscard]] std::uint32_t first_from(std::uint32_t offset) const;
    /// Returns the name or keyword that touches the offset, or `no_token`.
    [[nodiscard]] std::uint32_t word_at(std::uint32_t offset) const;
    /// Returns the first token of the line that contains the token.
    [[nodiscard]] std::uint32_t first_on_line(std::uint32_t index) const;
    /// Returns the innermost bracket or `do` that is still open before the token, or `no_token`.
    [[nodiscard]] std::uint32_t enclosing(std::uint32_t index) const;
    /// Returns whether a character typed at the offset would belong to a comment or a literal.
    [[nodiscard]] bool is_in_comment_or_literal(std::uint32_t offset) const;

private:
    source::SourceFile const& file_;
    syntax::Lexed lexed_;
};

} // namespace janus::ide
