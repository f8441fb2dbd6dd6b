#include "syntax/syntax_error.hpp"

#include "diagnostics/nearest_name.hpp"
#include "syntax/repair/foreign_syntax.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <string>

namespace janus::syntax {

using diagnostics::Code;
using diagnostics::Diagnostic;
using T = TokenKind;

namespace {

std::string found_text(std::uint32_t token, source::SourceFile const& file, TokenList const& list)
{
    switch (list.kinds[token]) {
    case T::end_of_file:
        return "the end of the file";
    case T::newline:
        return "the end of the line";
    default:
        break;
    }
    auto const& where = list.tokens[token];
    if (where.begin == where.end) {
        return "the end of the line"; // added by a repair
    }
    auto text = file.text({file.id(), where.begin, where.end});
    constexpr std::size_t max_bytes = 40;
    text = text.substr(0, std::min(text.find('\n'), max_bytes));
    return fmt::format("`{}`", text);
}

// Returns the span of a token. A line end is reported directly after the token before it.
source::Span place_of(std::uint32_t token, source::SourceFile const& file, TokenList const& list)
{
    auto const kind = list.kinds[token];
    if (kind != T::newline && kind != T::end_of_file) {
        auto const& where = list.tokens[token];
        return {file.id(), where.begin, where.end};
    }
    while (token > 0 && (list.kinds[token] == T::newline || list.kinds[token] == T::end_of_file)) {
        --token;
    }
    auto const end = list.tokens[token].end;
    return {file.id(), end, end};
}

// A token missing at the end of a line is reported there, not where the next line begins.
std::uint32_t found_token(SyntaxError const& error, TokenList const& list)
{
    auto const kind = list.kinds[error.token];
    bool const other_line = error.token > 0 && list.first_on_line(error.token) &&
                            (is_keyword(kind) || kind == T::brace_close);
    bool const operand = error.code == Code::P0002 || error.code == Code::P0005;
    return other_line && operand ? error.token - 1 : error.token;
}

Diagnostic unclosed(SyntaxError const& error, source::SourceFile const& file, TokenList const& list)
{
    auto const& opening = list.tokens[error.opening];
    auto const kind = list.kinds[error.opening];
    std::string const written(file.text({file.id(), opening.begin, opening.end}));
    char const* const closer = kind == T::paren_open    ? "`)`"
                               : kind == T::square_open ? "`]`"
                               : kind == T::brace_open  ? "`}`"
                                                        : "`end`";
    Diagnostic result(error.code, {file.id(), opening.begin, opening.end},
                      fmt::format("`{}` is never closed with {}", written, closer));
    if (list.kinds[error.token] != T::end_of_file) {
        result.at(place_of(error.token, file, list),
                  fmt::format("{} expected before this", closer));
    }
    return result;
}

Diagnostic wrong_closer(SyntaxError const& error, source::SourceFile const& file,
                        TokenList const& list)
{
    auto const& opening = list.tokens[error.opening];
    auto const line = file.position(opening.begin).line;
    std::string const written(file.text({file.id(), opening.begin, opening.end}));
    return Diagnostic(error.code, place_of(error.token, file, list),
                      fmt::format("`{}` (line {}) is closed with {}, not {}", written, line,
                                  error.expected, found_text(error.token, file, list)))
        .at({file.id(), opening.begin, opening.end}, "opened here");
}

/// Returns whether the keyword begins a statement that cannot be used as an expression.
bool starts_statement(T kind)
{
    return kind == T::keyword_for || kind == T::keyword_while || kind == T::keyword_let ||
           kind == T::keyword_var || kind == T::keyword_defer || kind == T::keyword_using ||
           kind == T::keyword_select;
}

// Returns the keyword of an actor's member that resembles the written word, or the empty string.
std::string_view member_like(std::string_view written)
{
    return diagnostics::nearest_name(
        written, {"func", "async", "let", "var", "receive", "init", "migrate", "on_start",
                  "on_stop", "on_crash", "on_down", "on_activate", "on_deactivate", "on_migrate",
                  "on_reminder", "on_returned", "on_authorize", "on_run"});
}

} // namespace

std::uint32_t literal_before_block(std::uint32_t token, TokenList const& list)
{
    std::uint32_t const brace = list.kinds[token] == T::colon && token > 2 ? token - 2 : token;
    bool const opens = list.kinds[brace] == T::brace_open && brace > 0;
    return opens && list.kinds[brace - 1] == T::identifier ? brace - 1 : 0;
}

/// Adds a hint if a `{` was parsed as the start of a block but was meant as a literal.
static void explain_braces(Diagnostic& result, SyntaxError const& error, std::uint32_t token,
                           source::SourceFile const& file, TokenList const& list)
{
    if (list.kinds[token] == T::brace_open && error.code == Code::P0002) {
        result.suggest("before a block, put it in parentheses: `({ … })`");
    }
    if (auto const name = literal_before_block(token, list)) {
        auto const& where = list.tokens[name];
        std::string const written(file.text({file.id(), where.begin, where.end}));
        result.suggest(fmt::format(
            "before a block, a literal has no space after its name: `{}{{ … }}`", written));
    }
}

static Diagnostic superfluous(SyntaxError const& error, std::uint32_t token, source::Span place,
                              std::string const& found, TokenList const& list)
{
    Diagnostic result(error.code, place, fmt::format("{} {}", found, error.expected));
    T const before = token == 0 ? T::newline : list.kinds[token - 1];
    if (before == T::comma || before == T::paren_open ||
        in_range(before, T::dot_dot, T::dot_dot_equal)) {
        result.suggest("a value is expected here, and a keyword cannot name a variable");
    }
    return result;
}

/// Adds a hint if the unexpected token is a common mistake.
static void suggest_repair(Diagnostic& result, SyntaxError const& error, std::uint32_t token,
                           source::SourceFile const& file, TokenList const& list)
{
    auto const kind = list.kinds[token];
    bool const head =
        error.code == Code::P0006 && std::string_view(error.expected).starts_with("`do`");
    if (kind == T::equal && head) {
        result.suggest("compare with `==`", "==");
    }
    if (error.code == Code::P0002 && kind != T::keyword_end && starts_statement(kind)) {
        result.suggest("put it in a block: `do … end`");
    }
    if (error.expected == std::string_view("a `receive` arm") && is_name(kind)) {
        result.suggest("several statements of an arm need `do … end`");
    }
    if (error.code == Code::P0001 && kind == T::keyword_if) {
        result.suggest("a condition after a statement is written with `when`", "when");
    }
    if (kind == T::identifier &&
        std::string_view(error.expected).find("a hook") != std::string_view::npos) {
        auto const& where = list.tokens[token];
        std::string const near{member_like(file.text({file.id(), where.begin, where.end}))};
        if (!near.empty()) {
            result.suggest(fmt::format("did you mean `{}`?", near), near);
        }
    }
    if (error.code == Code::P0002 && token > 0 && list.kinds[token - 1] == T::question_question) {
        result.suggest(std::string(propagate_twice_hint));
    }
}

Diagnostic describe(SyntaxError const& error, source::SourceFile const& file, TokenList const& list)
{
    if (error.opening != no_token) {
        bool const closed = *error.expected != '\0';
        return closed ? wrong_closer(error, file, list) : unclosed(error, file, list);
    }
    std::uint32_t const token = found_token(error, list);
    auto const place = place_of(token, file, list);
    auto const found = found_text(token, file, list);
    if (error.code == Code::P0018 && !error.complete) {
        return Diagnostic(error.code, place, fmt::format("{} is not Janus", found))
            .suggest(fmt::format("write `{}`", error.expected), error.expected);
    }
    if (error.complete) {
        return superfluous(error, token, place, found, list);
    }
    if (auto foreign = foreign_syntax(error, file, list)) {
        return *std::move(foreign);
    }
    auto const kind = list.kinds[token];
    bool const closer = kind == T::keyword_end || kind == T::brace_close ||
                        kind == T::paren_close || kind == T::square_close;
    if (error.code == Code::P0010 && closer) {
        return {Code::P0001, place, fmt::format("{} closes nothing that is open here", found)};
    }
    bool const at_end = list.kinds[token] == T::end_of_file;
    std::string expected = error.expected;
    if (error.after != no_token) {
        auto const& word = list.tokens[error.after];
        expected += fmt::format(" after `{}`", file.text({file.id(), word.begin, word.end}));
    }
    Diagnostic result(at_end ? Code::P0013 : error.code, place,
                      fmt::format("expected {}, found {}", expected, found));
    suggest_repair(result, error, token, file, list);
    explain_braces(result, error, token, file, list);
    return result;
}

} // namespace janus::syntax
