#include "ide/editing/declaration_fixes.hpp"

#include "ide/editing/layout.hpp"
#include "ide/navigation/references.hpp"
#include "ide/tokens.hpp"

#include <fmt/format.h>

namespace janus::ide {

using namespace semantics;

namespace {

/// Returns the first token of that kind from `index` to the end of its line, or `no_token`.
std::uint32_t find_on_line(Tokens const& tokens, std::uint32_t index, TokenKind wanted)
{
    for (; tokens.kind(index) != wanted; ++index) {
        if (tokens.kind(index) == TokenKind::newline || index >= tokens.size()) {
            return no_token;
        }
    }
    return index;
}

std::optional<Fix> copy_parameter(source::SourceFile const& file, Tokens const& tokens,
                                  std::uint32_t name)
{
    std::uint32_t const list = tokens.enclosing(name);
    if (tokens.kind(list) != TokenKind::paren_open ||
        find_on_line(tokens, tokens.first_on_line(list), TokenKind::keyword_func) > list) {
        return std::nullopt;
    }
    std::uint32_t const opener = find_on_line(tokens, name, TokenKind::keyword_do);
    if (opener == no_token || tokens.kind(opener + 1) != TokenKind::newline) {
        return std::nullopt;
    }
    Span const first = tokens.span(opener + 2);
    std::string const copy = fmt::format("var {0} := {0}{1}{2}", tokens.text(name),
                                         line_break_of(file), indentation_at(file, first.begin));
    return Fix{fmt::format("Copy `{}` into a `var`", tokens.text(name)),
               {insert_before(first, copy)}};
}

} // namespace

std::optional<Fix> make_mutable(driver::Workspace& program, Diagnostic const& problem)
{
    Reference const* const use = reference_under({program, problem.span.file, problem.span.begin});
    std::optional<Span> const name = use ? program.definition(use->target) : std::nullopt;
    if (!name || name->file >= program.sources().size()) {
        return std::nullopt;
    }
    source::SourceFile const& file = program.sources()[name->file];
    Tokens const tokens{file};
    std::uint32_t const declared = tokens.first_from(name->begin);
    if (tokens.kind(declared - 1) == TokenKind::keyword_let) {
        return Fix{fmt::format("Declare `{}` with `var`", tokens.text(declared)),
                   {{tokens.span(declared - 1), "var"}}};
    }
    // After `list.push(1)` or `point.x = 1`, the author may expect the caller to see the change.
    std::uint32_t const next = tokens.first_from(problem.span.begin) + 1;
    bool const changes_part = tokens.is_dot(next) || tokens.kind(next) == TokenKind::square_open;
    return problem.help.starts_with("copy") && !changes_part
               ? copy_parameter(file, tokens, declared)
               : std::nullopt;
}

std::optional<Fix> make_public(driver::Workspace& program, Diagnostic const& problem)
{
    if (!problem.help.empty() || problem.places.empty() ||
        problem.places.front().span.file >= program.sources().size()) {
        return std::nullopt;
    }
    Span const declared = problem.places.front().span;
    Tokens const tokens{program.sources()[declared.file]};
    std::uint32_t const name = tokens.first_from(declared.begin);
    std::uint32_t const first = tokens.first_on_line(name);
    if (find_on_line(tokens, first, TokenKind::semicolon) < name) {
        return std::nullopt;
    }
    return Fix{"Add `pub` to the declaration", {insert_before(tokens.span(first), "pub ")}};
}

std::optional<Fix> make_hook(driver::Workspace& program, Diagnostic const& problem)
{
    Tokens const tokens{program.sources()[problem.span.file]};
    std::uint32_t const name = tokens.first_from(problem.span.begin);
    if (tokens.kind(name - 1) != TokenKind::keyword_func) {
        return std::nullopt;
    }
    bool const has_empty_list = tokens.kind(name + 2) == TokenKind::paren_close;
    Span const head =
        source::join(tokens.span(name - 1), tokens.span(has_empty_list ? name + 2 : name));
    return Fix{"Remove `func` to make it a hook", {{head, std::string(tokens.text(name))}}};
}

Fix add_missing_method(driver::Workspace& program, Diagnostic const& problem)
{
    source::SourceFile const& file = program.sources()[problem.span.file];
    Tokens const tokens{file};
    Span const closer = tokens.span(tokens.first_from(problem.span.end) - 1);
    std::string_view const before = file.text().substr(0, closer.begin);
    auto const begin = static_cast<std::uint32_t>(before.find_last_not_of(" \t\r\n") + 1);
    std::string_view signature = problem.edits.front().text;
    if (constexpr std::string_view no_result = " -> void"; signature.ends_with(no_result)) {
        signature.remove_suffix(no_result.size());
    }
    std::string const new_line =
        fmt::format("{}{}", line_break_of(file), indentation_at(file, problem.span.begin));
    return {problem.edits_title,
            {{{file.id(), begin, closer.begin},
              fmt::format("{0}{1}{2} do{0}{1}{1}todo(){0}{1}end{0}", new_line, indentation_step,
                          signature)}}};
}

} // namespace janus::ide
