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

std::optional<Fix> follow_hint(Diagnostic const& problem)
{
    Fix fix{problem.help, problem.edits};
    if (fix.edits.empty() && !problem.replacement.empty()) {
        fix.edits.push_back({problem.span, problem.replacement});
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
    std::optional<Fix> fix = follow_hint(problem);
    if (!fix && program.environment()) {
        switch (problem.code) {
        case Code::S0004:
            fix = declare_with_var(program, problem);
            break;
        case Code::S5001:
        case Code::W0007:
            fix = add_missing_arms(program, problem.span);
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
