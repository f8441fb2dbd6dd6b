#include "ide/editing/quick_fixes.hpp"

#include "ide/editing/missing_arms.hpp"
#include "ide/navigation/references.hpp"
#include "ide/tokens.hpp"

#include <cctype>
#include <fmt/format.h>

namespace janus::ide {

using namespace semantics;

namespace {

/// The checker does not keep the position of a `let`, so this fix finds it among the tokens.
std::optional<Fix> declare_with_var(driver::Workspace& program, Diagnostic const& problem)
{
    Reference const* const use = reference_under({program, problem.span.file, problem.span.begin});
    std::optional<Span> const name = use ? program.definition(use->target) : std::nullopt;
    if (!name) {
        return std::nullopt;
    }
    Tokens const tokens{program.sources()[name->file]};
    std::uint32_t const keyword = tokens.first_from(name->begin) - 1;
    if (tokens.kind(keyword) != TokenKind::keyword_let) {
        return std::nullopt;
    }
    return Fix{fmt::format("Declare `{}` with `var`", tokens.text(keyword + 1)),
               {{tokens.span(keyword), "var"}}};
}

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

std::optional<Fix> follow_hint(driver::Workspace& program, Diagnostic const& problem)
{
    Fix fix{problem.help, problem.edits};
    if (fix.edits.empty() && !problem.replacement.empty()) {
        // A word that replaces a mark, as `do` replaces `:`, must not join the word before it.
        std::string_view const text = program.sources()[problem.span.file].text();
        auto const is_letter = [](char c) {
            return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_';
        };
        bool const needs_space = problem.span.begin > 0 &&
                                 is_letter(text[problem.span.begin - 1]) &&
                                 is_letter(problem.replacement.front());
        fix.edits.push_back({problem.span, (needs_space ? " " : "") + problem.replacement});
    }
    if (fix.edits.empty() || fix.title.empty()) {
        return std::nullopt;
    }
    fix.title[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(fix.title[0])));
    return fix;
}

} // namespace

std::vector<Fix> quick_fixes(driver::Workspace& program, Diagnostic const& problem)
{
    if ((problem.code == Code::S5001 || problem.code == Code::W0007) && !problem.edits.empty()) {
        return {add_missing_arms(program, problem)};
    }
    std::optional<Fix> fix = follow_hint(program, problem);
    if (!fix && program.environment()) {
        switch (problem.code) {
        case Code::S0004:
            fix = declare_with_var(program, problem);
            break;
        case Code::W0006:
            fix = add_missing_handlers({program, problem.span.file, problem.span.begin});
            break;
        case Code::W0008:
            return handle_ignored_error(program, problem.span);
        default:
            break;
        }
    }
    return fix ? std::vector{*fix} : std::vector<Fix>{};
}

} // namespace janus::ide
