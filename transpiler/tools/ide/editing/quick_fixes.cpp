#include "ide/editing/quick_fixes.hpp"

#include "ide/editing/declaration_fixes.hpp"
#include "ide/editing/missing_arms.hpp"
#include "ide/targets.hpp"
#include "ide/tokens.hpp"
#include "syntax/parser.hpp"

#include <cctype>
#include <fmt/format.h>

namespace janus::ide {

using namespace semantics;

namespace {

/// Returns the two ways to deal with the error of a statement's value.
std::vector<Fix> handle_ignored_error(driver::Workspace& program, Span value)
{
    Tokens const tokens{program.sources()[value.file]};
    std::uint32_t const first = tokens.first_from(value.begin);
    TokenKind const before = tokens.kind(first - 1);
    if ((before != TokenKind::newline && before != TokenKind::keyword_do) ||
        tokens.kind(tokens.first_from(value.end) - 1) != TokenKind::paren_close) {
        return {};
    }
    // The warning also exists for a result inside an option, and for one that a callee drops.
    auto const& expressions = program.index(value.file).expressions;
    auto const typed = std::ranges::find(expressions, value, &TypedExpression::span);
    if (typed == expressions.end() || !typed->type || typed->type->kind != TypeKind::result) {
        return {};
    }
    std::vector<Fix> fixes;
    Region const around = program.index(value.file).names_at(value.begin).region;
    if (!around.function ||
        (around.function->result && around.function->result->kind == TypeKind::result)) {
        fixes.push_back(
            {"Propagate the error with `?`", {{{value.file, value.end, value.end}, "?"}}});
    }
    fixes.push_back(
        {"Ignore the error with `_ =`", {{{value.file, value.begin, value.begin}, "_ = "}}});
    return fixes;
}

/// Returns whether the expression is a name, a literal or a bracket, with only postfix operators
/// after it. Any other expression has a prefix operator, or a space or an operator between tokens.
bool binds_tightly(source::SourceFile const& file, Span expression)
{
    Tokens const tokens{file};
    std::uint32_t const first = tokens.first_from(expression.begin);
    int depth = 0;
    for (std::uint32_t at = first; at < tokens.first_from(expression.end); ++at) {
        std::string_view const text = tokens.text(at);
        bool const opens = text == "(" || text == "[" || text == "{";
        bool const is_operator = !opens && !tokens.is_dot(at) && text != "?" &&
                                 text.find_first_not_of("+-*/%<>=!&|^~?.") == text.npos;
        bool const follows_space = at != first && tokens.span(at - 1).end != tokens.span(at).begin;
        if (depth == 0 && (is_operator || follows_space)) {
            return false;
        }
        depth += opens ? 1 : text == ")" || text == "]" || text == "}" ? -1 : 0;
    }
    return true;
}

bool follows_negation(source::SourceFile const& file, Span expression)
{
    Tokens const tokens{file};
    std::uint32_t const before = tokens.first_from(expression.begin) - 1;
    return tokens.text(before) == "not" || tokens.text(before) == "!";
}

/// Extends a deletion to its whole line, if nothing else would remain there.
Span with_emptied_line(std::string_view text, Span deleted)
{
    std::size_t const begin = text.substr(0, deleted.begin).find_last_not_of(" \t");
    std::size_t const end = text.find_first_not_of(" \t\r", deleted.end);
    if (begin == text.npos || end == text.npos || text[begin] != '\n' || text[end] != '\n') {
        return deleted;
    }
    return {deleted.file, static_cast<std::uint32_t>(begin + 1),
            static_cast<std::uint32_t>(end + 1)};
}

/// Names the field if the edit precedes the `x` of the shorthand `P { x }`. Without the name, the
/// changed value would belong to the field at its position.
void expand_shorthand(driver::Workspace& program, Edit& first)
{
    auto const& all = program.index(first.span.file).references;
    auto const is_here = [&](Reference const& one) { return one.span.begin == first.span.begin; };
    auto const field = std::ranges::find_if(
        all, [&](Reference const& one) { return is_here(one) && target_as<Field>(one.target); });
    if (first.span.empty() && field != all.end() && std::ranges::count_if(all, is_here) > 1) {
        first.text.insert(
            0, fmt::format("{}: ", program.sources()[first.span.file].text(field->span)));
    }
}

/// Returns the fix that the diagnostic brings with it, fitted to the text around it.
std::optional<Fix> follow_hint(driver::Workspace& program, Diagnostic const& problem)
{
    source::SourceFile const& file = program.sources()[problem.span.file];
    Fix fix{problem.edits_title.empty() ? problem.help : problem.edits_title, problem.edits};
    if (problem.encloses_operand &&
        !binds_tightly(file, {file.id(), fix.edits[0].span.end, fix.edits[1].span.begin})) {
        fix.edits[0].text += "(";
        fix.edits[1].text.insert(0, 1, ')');
    }
    // `not` binds more tightly than a comparison.
    if (problem.encloses_operand && fix.edits[1].text.ends_with("!= null") &&
        follows_negation(file, fix.edits[0].span)) {
        fix.edits[0].text.insert(0, 1, '(');
        fix.edits[1].text += ")";
    }
    if (fix.edits.size() == 2 && fix.edits[0].span.file == file.id()) {
        expand_shorthand(program, fix.edits[0]);
    }
    std::erase_if(fix.edits,
                  [](Edit const& edit) { return edit.span.empty() && edit.text.empty(); });
    if (fix.edits.size() == 1 && fix.edits[0].text.empty()) {
        fix.edits[0].span = with_emptied_line(file.text(), fix.edits[0].span);
    }
    if (fix.edits.empty() && !problem.replacement.empty()) {
        // A word that replaces a mark, as `do` replaces `:`, must not join the word before it.
        auto const is_letter = [](char c) {
            return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_';
        };
        bool const needs_space = problem.span.begin > 0 &&
                                 is_letter(file.text()[problem.span.begin - 1]) &&
                                 is_letter(problem.replacement.front());
        fix.edits.push_back({problem.span, (needs_space ? " " : "") + problem.replacement});
    }
    if (fix.edits.empty() || fix.title.empty()) {
        return std::nullopt;
    }
    return fix;
}

diagnostics::Diagnostics syntax_problems(source::SourceFile const& file, std::string text)
{
    source::SourceFile const copy{file.id(), file.path(), file.module_path(), std::move(text)};
    diagnostics::Diagnostics found;
    static_cast<void>(syntax::parse(copy, found));
    return found;
}

/// Returns whether the edits are in order and in one file, add no syntax error to it, and leave
/// none in the changed text. The checker derives edits from spans alone, so it may propose `n as
/// f64 += x`, for example.
bool fits_syntax(source::SourceSet const& sources, std::vector<Edit> const& edits)
{
    if (edits.front().span.file >= sources.size()) {
        return false;
    }
    source::SourceFile const& file = sources[edits.front().span.file];
    std::string text;
    std::uint32_t copied = 0;
    for (auto const& [span, inserted] : edits) {
        if (span.file != file.id() || span.begin < copied || span.end < span.begin ||
            span.end > file.text().size()) {
            return false;
        }
        text.append(file.text().substr(copied, span.begin - copied)).append(inserted);
        copied = span.end;
    }
    auto const is_in_change = [begin = edits.front().span.begin,
                               end = text.size()](Diagnostic const& problem) {
        return problem.severity == diagnostics::Severity::error && begin <= problem.span.begin &&
               problem.span.begin < end;
    };
    text.append(file.text().substr(copied));
    diagnostics::Diagnostics const after = syntax_problems(file, std::move(text));
    return after.error_count() == 0 ||
           (std::ranges::none_of(after.sorted(), is_in_change) &&
            after.error_count() <= syntax_problems(file, std::string(file.text())).error_count());
}

std::optional<Fix> change_declaration(driver::Workspace& program, Diagnostic const& problem)
{
    switch (problem.code) {
    case Code::S0004:
        return make_mutable(program, problem);
    case Code::S4004:
        return make_public(program, problem);
    case Code::W0006:
        return add_missing_handlers({program, problem.span.file, problem.span.begin});
    case Code::W0017:
        return make_hook(program, problem);
    default:
        return std::nullopt;
    }
}

} // namespace

std::vector<Fix> quick_fixes(driver::Workspace& program, Diagnostic const& problem)
{
    if ((problem.code == Code::S5001 || problem.code == Code::W0007) && !problem.edits.empty()) {
        return {add_missing_arms(program, problem)};
    }
    std::optional<Fix> fix = problem.code == Code::S0010 && !problem.edits.empty()
                                 ? add_missing_method(program, problem)
                                 : follow_hint(program, problem);
    if (!fix && program.environment()) {
        if (problem.code == Code::W0008) {
            return handle_ignored_error(program, problem.span);
        }
        fix = change_declaration(program, problem);
    }
    // A replacement is exempt, because it may let the parser reach further errors of the same line.
    if (!fix || (problem.replacement.empty() && !fits_syntax(program.sources(), fix->edits))) {
        return {};
    }
    fix->title[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(fix->title[0])));
    return {*fix};
}

} // namespace janus::ide
