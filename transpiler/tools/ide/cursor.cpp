#include "ide/cursor.hpp"

#include <algorithm>

namespace janus::ide {

Tokens::Tokens(source::SourceFile const& file) : file_(file)
{
    diagnostics::Diagnostics ignored;
    lexed_ = syntax::lex(file, ignored);
}

TokenKind Tokens::kind(std::uint32_t index) const
{
    return index < size() ? lexed_.list.kinds[index] : TokenKind::end_of_file;
}

source::Span Tokens::span(std::uint32_t index) const
{
    if (index >= size()) {
        return {file_.id(), 0, 0};
    }
    return {file_.id(), lexed_.list.tokens[index].begin, lexed_.list.tokens[index].end};
}

std::string_view Tokens::text(std::uint32_t index) const
{
    return file_.text(span(index));
}

bool Tokens::is_dot(std::uint32_t index) const
{
    return kind(index) == TokenKind::dot || kind(index) == TokenKind::question_dot;
}

std::uint32_t Tokens::first_from(std::uint32_t offset) const
{
    auto const& tokens = lexed_.list.tokens;
    auto const found = std::ranges::lower_bound(tokens, offset, {}, &syntax::Token::begin);
    return static_cast<std::uint32_t>(found - tokens.begin());
}

std::uint32_t Tokens::word_at(std::uint32_t offset) const
{
    std::uint32_t const next = first_from(offset);
    if (is_word(next) && span(next).begin == offset) {
        return next;
    }
    return is_word(next - 1) && span(next - 1).end >= offset ? next - 1 : no_token;
}

std::uint32_t Tokens::first_on_line(std::uint32_t index) const
{
    while (index > 0 && index <= size() && kind(index - 1) != TokenKind::newline) {
        --index;
    }
    return index;
}

std::uint32_t Tokens::enclosing(std::uint32_t index) const
{
    std::size_t depth = 0;
    for (std::uint32_t at = std::min(index, size()); at-- > 0;) {
        switch (kind(at)) {
        case TokenKind::paren_close:
        case TokenKind::square_close:
        case TokenKind::brace_close:
        case TokenKind::keyword_end:
            ++depth;
            break;
        case TokenKind::paren_open:
        case TokenKind::square_open:
        case TokenKind::brace_open:
        case TokenKind::keyword_do:
            if (depth-- == 0) {
                return at;
            }
            break;
        default:
            break;
        }
    }
    return no_token;
}

bool Tokens::is_in_comment_or_literal(std::uint32_t offset) const
{
    std::uint32_t const line = file_.position(offset).line;
    for (ast::Comment const& comment : lexed_.comments) {
        bool const ends_line = comment.form != ast::Comment::Form::block &&
                               file_.position(comment.span.begin).line == line;
        if (comment.span.begin < offset && (offset < comment.span.end || ends_line)) {
            return true;
        }
    }
    std::uint32_t const last = first_from(offset) - 1;
    if (!syntax::in_range(kind(last), TokenKind::integer, TokenKind::interpolation_end)) {
        return false;
    }
    // The end of a token that opens a value in an interpolated string already belongs to the value.
    return offset < span(last).end || (offset == span(last).end && !text(last).ends_with('{'));
}

} // namespace janus::ide
