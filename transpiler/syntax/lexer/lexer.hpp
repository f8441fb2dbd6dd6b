//! The tokens of Janus, and the lexer that splits a file into them.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "diagnostics/diagnostics.hpp"
#include "source/source_file.hpp"
#include "syntax/ast.hpp"

namespace janus::syntax {

enum class TokenKind : std::uint8_t {
#define JANUS_TOKEN(kind, spelling) kind,
#include "syntax/tokens.def"
#undef JANUS_TOKEN
};

constexpr std::uint32_t no_token = 0xFFFFFFFFU;

struct Token {
    std::uint32_t begin = 0;
    std::uint32_t end = 0;
    /// For a bracket, the index of the bracket it pairs with.
    std::uint32_t partner = no_token;
};

/// The tokens of one file. A run of line breaks is one `newline`; the last token is always
/// `end_of_file`, so looking one ahead needs no check. Kinds are stored in their own array, one
/// byte each, because the grammar rarely needs anything else.
struct TokenList {
    std::vector<TokenKind> kinds;
    std::vector<Token> tokens;

    [[nodiscard]] std::uint32_t size() const { return static_cast<std::uint32_t>(kinds.size()); }

    /// Returns whether white space, a comment or a line break comes right before the token.
    [[nodiscard]] bool spaced(std::uint32_t index) const
    {
        return index == 0 || tokens[index - 1].end != tokens[index].begin ||
               kinds[index - 1] == TokenKind::newline;
    }
    [[nodiscard]] bool first_on_line(std::uint32_t index) const
    {
        return index == 0 || kinds[index - 1] == TokenKind::newline;
    }
};

[[nodiscard]] constexpr bool in_range(TokenKind kind, TokenKind first, TokenKind last)
{
    return first <= kind && kind <= last;
}
/// Returns whether the kind is an identifier or a contextual keyword.
[[nodiscard]] constexpr bool is_name(TokenKind kind)
{
    return in_range(kind, TokenKind::identifier, TokenKind::word_yield);
}
[[nodiscard]] constexpr bool is_keyword(TokenKind kind)
{
    return in_range(kind, TokenKind::keyword_and, TokenKind::keyword_with);
}
/// Returns whether the kind is a name or a keyword, both of which are allowed after a dot.
[[nodiscard]] constexpr bool is_word(TokenKind kind)
{
    return in_range(kind, TokenKind::identifier, TokenKind::keyword_with);
}
[[nodiscard]] constexpr bool is_string(TokenKind kind)
{
    return in_range(kind, TokenKind::string, TokenKind::string_regex);
}
[[nodiscard]] constexpr bool opens_block(TokenKind kind)
{
    return kind == TokenKind::keyword_do || kind == TokenKind::brace_open;
}

/// Returns how a kind is written, for use in messages.
[[nodiscard]] std::string_view spelling(TokenKind kind);

/// Returns the kind of a word: a keyword, a contextual keyword, or `identifier`.
[[nodiscard]] TokenKind word_kind(std::string_view word);

struct Lexed {
    TokenList list;
    std::vector<ast::Comment> comments;
    /// The offsets of lexical errors. The parser suppresses follow-on errors on those lines.
    std::vector<std::uint32_t> damaged;
    /// False if the file is not UTF-8 text. The list then contains only `end_of_file`.
    bool readable = true;
};

/// Turns text into tokens. White space yields no tokens, and comments are collected separately.
/// Errors (the L codes) go to the sink. Any thread may call it with its own sink.
[[nodiscard]] Lexed lex(source::SourceFile const& file, diagnostics::Diagnostics& diagnostics);

} // namespace janus::syntax
