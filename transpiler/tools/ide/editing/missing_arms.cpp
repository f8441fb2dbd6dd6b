#include "ide/editing/missing_arms.hpp"

#include "ide/editing/layout.hpp"
#include "ide/targets.hpp"
#include "ide/tokens.hpp"
#include "semantics/exhaustiveness/exhaustiveness.hpp"

#include <fmt/format.h>

namespace janus::ide {

using namespace semantics;

namespace {

constexpr std::string_view arm_body = " => todo()";

/// Returns a fix that puts an arm for each pattern on its own line after the token `last`.
Fix insert_arms(source::SourceFile const& file, Tokens const& tokens, std::uint32_t last,
                std::string const& prefix, std::vector<std::string> const& patterns)
{
    std::uint32_t line = file.position(tokens.span(last).end).line;
    while (line < file.line_count() && tokens.is_in_comment_or_literal(file.line_begin(line + 1))) {
        ++line; // A block comment continues in the next line.
    }
    auto const line_end =
        file.line_begin(line) + static_cast<std::uint32_t>(file.line_text(line).size());
    std::string_view const line_break = line_break_of(file);
    Edit edit{{file.id(), line_end, line_end}, {}};
    for (std::string const& pattern : patterns) {
        edit.text += fmt::format("{}{}{}{}", line_break, prefix, pattern, arm_body);
    }
    Span const next = tokens.span(last + (tokens.kind(last + 1) == TokenKind::newline ? 2 : 1));
    if (next.begin < line_end) {
        // The block ends on the same line, so its closer moves to a line of its own.
        auto const last_visible = file.text().find_last_not_of(" \t", next.begin - 1);
        edit.span = {file.id(), static_cast<std::uint32_t>(last_visible + 1), next.begin};
        edit.text += fmt::format("{}{}", line_break, indentation_at(file, tokens.span(last).end));
    }
    return {patterns.size() == 1 ? "Add the missing arm" : "Add the missing arms", {edit}};
}

/// Returns the patterns of the messages for which the actor has no arm.
std::vector<std::string> unhandled_messages(Actor const& actor, FileIndex const& index)
{
    auto const is_handled = [&](Case const& case_) {
        return std::ranges::any_of(index.arms, [&](ArmSite const& arm) {
            return arm.actor == &actor && std::ranges::count(arm.cases, &case_) != 0;
        });
    };
    auto const is_ambiguous = [&](Case const& case_) {
        return 1 < std::ranges::count_if(actor.protocols, [&](TypeRef protocol) {
                   return std::ranges::count(protocol->variants->cases, case_.name, &Case::name) !=
                          0;
               });
    };
    std::vector<std::string> patterns;
    for (TypeRef const protocol : actor.protocols) {
        for (Case const& case_ : protocol->variants->cases) {
            if (!is_handled(case_)) {
                std::string const qualifier = fmt::format("{}.", protocol->variants->name);
                patterns.push_back((is_ambiguous(case_) ? qualifier : "") +
                                   whole_case_pattern(case_));
            }
        }
    }
    return patterns;
}

std::optional<Fix> add_handlers_to(Cursor const& at, ast::Actor const& syntax,
                                   ast::Receive const& receive)
{
    FileIndex const& index = at.index();
    Reference const* const name = index.reference_at(syntax.name.span.begin);
    Actor const* const actor = name ? target_as<Actor>(name->target) : nullptr;
    if (!actor || receive.incomplete || (receive.body && !receive.body->statements.empty())) {
        return std::nullopt;
    }
    std::vector<std::string> const patterns = unhandled_messages(*actor, index);
    if (patterns.empty()) {
        return std::nullopt;
    }
    // The new arms must precede an arm that takes every other message.
    ast::ReceiveArm const* previous = nullptr;
    for (ast::ReceiveArm const& arm : receive.arms) {
        auto const site = std::ranges::find(index.arms, arm.pattern->span, &ArmSite::head);
        if (!arm.guard && site != index.arms.end() && site->cases.empty()) {
            break;
        }
        previous = &arm;
    }
    Tokens const tokens{at.source()};
    std::uint32_t last = previous ? tokens.first_from(previous->span.end) - 1
                                  : tokens.first_from(receive.span.begin) + 1;
    last += tokens.kind(last + 1) == TokenKind::comma ? 1U : 0U;
    std::string const prefix =
        fmt::format("{}{}{}", indentation_at(at.source(), receive.span.begin), indentation_step,
                    receive.arms.empty() || receive.arms.front().bar ? "| " : "");
    return insert_arms(at.source(), tokens, last, prefix, patterns);
}

std::optional<Fix> add_handlers_in(Cursor const& at, ast::List<ast::Item> items)
{
    auto const is_on_line = [&](Span span) {
        return at.source().position(span.begin).line == at.source().position(at.offset).line;
    };
    for (ast::Item const& item : items) {
        auto const* const nested = ast::get_if<ast::DeclStmt>(item.statement);
        if (!nested || !touches(item.span, at.offset)) {
            continue;
        }
        if (auto const* const space = ast::get_if<ast::Namespace>(nested->declaration)) {
            return add_handlers_in(at, space->items);
        }
        if (auto const* const actor = ast::get_if<ast::Actor>(nested->declaration)) {
            for (ast::ActorMember const& member : actor->members) {
                if (member.receive &&
                    (is_on_line(actor->name.span) || is_on_line(member.receive->span))) {
                    return add_handlers_to(at, *actor, *member.receive);
                }
            }
        }
    }
    return std::nullopt;
}

} // namespace

std::optional<Fix> add_missing_handlers(Cursor const& at)
{
    return add_handlers_in(at, at.program.syntax(at.file).items);
}

Fix add_missing_arms(driver::Workspace& program, Diagnostic const& problem)
{
    // The checker knows the patterns but not the layout of the text, so its lines are laid out
    // here.
    std::string_view rest = problem.edits.front().text;
    std::vector<std::string> patterns;
    for (std::size_t end = rest.find(arm_body); end != rest.npos; end = rest.find(arm_body)) {
        std::size_t const begin = rest.rfind('\n', end) + 1;
        patterns.emplace_back(rest.substr(begin, end - begin));
        rest.remove_prefix(end + arm_body.size());
    }
    Span const match = problem.span;
    source::SourceFile const& file = program.sources()[match.file];
    Tokens const tokens{file};
    std::uint32_t last = tokens.first_from(match.end) - 2; // the token before `end` or `}`
    while (tokens.kind(last) == TokenKind::newline) {
        --last;
    }
    std::string const prefix =
        fmt::format("{}{}{}", indentation_at(file, match.begin), indentation_step,
                    file.text(match).ends_with('}') ? "" : "| ");
    return insert_arms(file, tokens, last, prefix, patterns);
}

} // namespace janus::ide
