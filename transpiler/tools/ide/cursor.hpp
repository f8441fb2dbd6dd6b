//! What all editor features share: a position in a checked program, and the tokens around it. A
//! feature is a function of a checked program and a position. It does no input or output, and
//! knows nothing about the protocol that carries its result.
#pragma once

#include <cstdint>

#include "driver/workspace.hpp"
#include "syntax/lexer/lexer.hpp"

namespace janus::ide {

/// What a name stands for. Editors choose an icon or a colour from it.
enum class Kind : std::uint8_t {
    module,
    type, ///< An alias, an `extern type`, or a built-in type such as `i64`.
    type_parameter,
    structure,
    variants,
    trait,
    impl,
    actor, ///< An actor, a grain or a supervisor.
    function,
    method,
    field, ///< A field of a type, or a state field of an actor.
    case_,
    message_case,
    constant,
    variable,
    parameter,
    keyword,
};

using source::Span;

/// A position in one file of a program. The workspace must be up to date.
struct Cursor {
    driver::Workspace& program;
    std::uint32_t file = 0;
    std::uint32_t offset = 0; ///< In bytes; at most the size of the file.

    [[nodiscard]] source::SourceFile const& source() const { return program.sources()[file]; }
    [[nodiscard]] semantics::FileIndex const& index() const { return program.index(file); }
};

/// Replaces a span of the current text. An empty span inserts, and an empty text deletes.
using Edit = diagnostics::Edit;

/// Returns whether the offset is inside the span or at one of its ends.
[[nodiscard]] inline bool touches(Span span, std::uint32_t offset)
{
    return span.begin <= offset && offset <= span.end;
}

/// Returns the line break that inserted lines must use in this file.
[[nodiscard]] inline std::string_view line_break_of(source::SourceFile const& file)
{
    return file.text().find("\r\n") == std::string_view::npos ? "\n" : "\r\n";
}

using syntax::no_token;
using syntax::TokenKind;

/// The tokens of one file, which must outlive them. They answer questions about code that is too
/// incomplete to parse. An index may be out of range, so that callers can look before the first
/// token and after the last one. Such a token is an empty `end_of_file`.
class Tokens {
public:
    explicit Tokens(source::SourceFile const& file);

    [[nodiscard]] std::uint32_t size() const { return lexed_.list.size(); }
    [[nodiscard]] TokenKind kind(std::uint32_t index) const;
    [[nodiscard]] Span span(std::uint32_t index) const;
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
