#include "doc/excerpts.hpp"

#include <algorithm>

namespace janus::documentation {

using syntax::TokenKind;

namespace {

syntax::Lexed tokens_of(source::SourceFile const& file)
{
    diagnostics::Diagnostics ignored;
    return syntax::lex(file, ignored);
}

/// Drops only one space after the marker, because further indentation has a meaning in Markdown.
void append_comment_line(std::string& text, ast::Comment const& comment)
{
    text.append(comment.text.substr(comment.text.starts_with(' ') ? 1 : 0)).append("\n");
}

} // namespace

Excerpts::Excerpts(source::SourceFile const& file) : file_(file), lexed_(tokens_of(file)) {}

std::uint32_t Excerpts::token_at(std::uint32_t offset) const
{
    auto const& tokens = lexed_.list.tokens;
    auto const found = std::ranges::lower_bound(tokens, offset, {}, &syntax::Token::begin);
    return std::min(static_cast<std::uint32_t>(found - tokens.begin()), lexed_.list.size() - 1);
}

std::uint32_t Excerpts::with_visibility(std::uint32_t offset) const
{
    std::uint32_t const token = token_at(offset);
    TokenKind const before = token > 0 ? lexed_.list.kinds[token - 1] : TokenKind::newline;
    bool const is_marked = before == TokenKind::keyword_pub || before == TokenKind::word_export;
    return is_marked ? lexed_.list.tokens[token - 1].begin : offset;
}

std::uint32_t Excerpts::body_begin(std::uint32_t begin, std::uint32_t end) const
{
    for (std::uint32_t at = token_at(begin), last = token_at(end); at < last; ++at) {
        syntax::Token const& token = lexed_.list.tokens[at];
        if (syntax::opens_block(lexed_.list.kinds[at])) {
            return token.begin;
        }
        if (token.partner != syntax::no_token) {
            at = std::max(at, token.partner);
        }
    }
    return end;
}

std::string Excerpts::code(std::uint32_t begin, std::uint32_t end) const
{
    std::string_view const first_line = file_.line_text(file_.position(begin).line);
    std::size_t const indentation = first_line.find_first_not_of(" \t");
    std::string text;
    for (std::uint32_t at = token_at(begin), last = token_at(end); at < last; ++at) {
        if (lexed_.list.kinds[at] == TokenKind::newline) {
            continue;
        }
        syntax::Token const& token = lexed_.list.tokens[at];
        if (!text.empty() && lexed_.list.first_on_line(at)) {
            std::size_t const column = file_.position(token.begin).column - 1;
            text.append("\n").append(column - std::min(column, indentation), ' ');
        } else if (!text.empty() && lexed_.list.spaced(at)) {
            text += ' ';
        }
        text += file_.text().substr(token.begin, token.end - token.begin);
    }
    return text;
}

std::string Excerpts::comment(source::Span declaration, std::uint32_t name) const
{
    std::uint32_t first = token_at(declaration.begin);
    while (first > 0 && lexed_.list.kinds[first - 1] == TokenKind::newline) {
        --first;
    }
    auto const first_after = [&](std::uint32_t offset) {
        return std::ranges::lower_bound(lexed_.comments, offset, {},
                                        [](ast::Comment const& each) { return each.span.begin; });
    };
    std::string text;
    std::uint32_t const previous_end = first > 0 ? lexed_.list.tokens[first - 1].end : 0;
    for (auto at = first_after(previous_end), last = first_after(name); at < last; ++at) {
        if (at->form == ast::Comment::Form::doc && at->own_line) {
            append_comment_line(text, *at);
        }
    }
    auto const next = first_after(declaration.end);
    if (next != lexed_.comments.end() && next->form == ast::Comment::Form::doc &&
        file_.text().find_first_not_of(" \t,;", declaration.end) == next->span.begin) {
        append_comment_line(text, *next);
    }
    return text;
}

std::string Excerpts::module_comment() const
{
    std::string text;
    for (ast::Comment const& each : lexed_.comments) {
        if (each.form == ast::Comment::Form::module_doc) {
            append_comment_line(text, each);
        }
    }
    return text;
}

} // namespace janus::documentation
