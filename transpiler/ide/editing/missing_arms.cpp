#include "ide/editing/missing_arms.hpp"

#include "ide/targets.hpp"
#include "ide/tokens.hpp"
#include "semantics/exhaustiveness/exhaustiveness.hpp"
#include "semantics/program/walk.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace janus::ide {

using namespace semantics;

namespace {

constexpr std::string_view indentation_step = "    ";

std::string indentation_at(source::SourceFile const& file, std::uint32_t offset)
{
    std::string_view const line = file.line_text(file.position(offset).line);
    return std::string(line.substr(0, line.find_first_not_of(" \t")));
}

/// Returns the pattern that matches a whole case and binds its fields.
std::string whole_case_pattern(Case const& case_, std::string_view qualifier)
{
    std::vector<std::string> names;
    for (Field const& field : case_.fields) {
        bool const is_reply = std::ssize(names) == case_.reply_field;
        names.push_back(!case_.tuple               ? std::string(field.name)
                        : is_reply                 ? "reply"
                        : case_.fields.size() == 1 ? "value"
                                                   : fmt::format("value{}", names.size() + 1));
    }
    std::string const name =
        fmt::format("{}{}{}", qualifier, qualifier.empty() ? "" : ".", case_.name);
    return names.empty() ? name
           : case_.tuple ? fmt::format("{}({})", name, fmt::join(names, ", "))
                         : fmt::format("{} {{ {} }}", name, fmt::join(names, ", "));
}

/// Returns a fix that puts an arm for each pattern on its own line after the token `last`.
Fix insert_arms(source::SourceFile const& file, Tokens const& tokens, std::uint32_t last,
                std::string const& prefix, std::vector<std::string> const& patterns)
{
    std::uint32_t const line = file.position(tokens.span(last).end).line;
    auto const line_end =
        file.line_begin(line) + static_cast<std::uint32_t>(file.line_text(line).size());
    std::string_view const line_break =
        file.text().substr(line_end).starts_with('\r') ? "\r\n" : "\n";
    Edit edit{{file.id(), line_end, line_end}, {}};
    for (std::string const& pattern : patterns) {
        edit.text += fmt::format("{}{}{} => todo()", line_break, prefix, pattern);
    }
    if (tokens.kind(last + 1) != TokenKind::newline) {
        // The block ends on the same line, so its closer moves to a line of its own.
        edit.span = {file.id(), tokens.span(last).end, tokens.span(last + 1).begin};
        edit.text += fmt::format("{}{}", line_break, indentation_at(file, edit.span.begin));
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
                patterns.push_back(
                    whole_case_pattern(case_, is_ambiguous(case_) ? protocol->variants->name : ""));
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

struct MatchFinder final : Visitor {
    MatchFinder(driver::Workspace& workspace, Span span) : program(workspace), wanted(span) {}

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::match && program.locate(slot->span) == wanted) {
            found = &as<Match>(*slot);
        }
        Visitor::visit(slot);
    }

    driver::Workspace& program;
    Span wanted;
    Match const* found = nullptr;
};

std::vector<std::string> unmatched_values(Match const& match)
{
    TypeRef const type = match.value->type;
    std::vector<ArmPattern> rows;
    for (MatchArm const& arm : match.arms) {
        rows.push_back({arm.pattern, arm.guard != nullptr});
    }
    std::vector<std::string> patterns;
    if (!type->variants || is_flags(type)) {
        patterns = check_coverage(type, rows).missing;
        std::ranges::replace(patterns, std::string("…"), std::string("_"));
        if (auto const rest = std::ranges::find(patterns, "_"); rest != patterns.end()) {
            patterns.erase(rest + 1, patterns.end());
        }
        return patterns;
    }
    // `Coverage::missing` is cut off after a few values, so each case is tried as a last arm.
    for (Case const& case_ : type->variants->cases) {
        std::vector<Pattern*> ignored(case_.fields.size(), nullptr);
        CasePattern whole;
        whole.kind = PatternKind::case_;
        whole.type = type;
        whole.case_ = &case_;
        whole.elements = ignored;
        rows.push_back({&whole, false});
        if (std::ranges::count(check_coverage(type, rows).unreachable, rows.size() - 1) == 0) {
            patterns.push_back(whole_case_pattern(case_, ""));
        }
        rows.pop_back();
    }
    return patterns;
}

} // namespace

std::optional<Fix> add_missing_handlers(Cursor const& at)
{
    return add_handlers_in(at, at.program.syntax(at.file).items);
}

std::optional<Fix> add_missing_arms(driver::Workspace& program, Span match)
{
    MatchFinder finder{program, match};
    for_each_root(program.environment()->program, finder);
    std::vector<std::string> const patterns =
        finder.found ? unmatched_values(*finder.found) : std::vector<std::string>{};
    if (patterns.empty()) {
        return std::nullopt;
    }
    source::SourceFile const& file = program.sources()[match.file];
    Tokens const tokens{file};
    std::uint32_t last = tokens.first_from(match.end) - 2; // the token before `end` or `}`
    while (tokens.kind(last) == TokenKind::newline) {
        --last;
    }
    return insert_arms(file, tokens, last,
                       indentation_at(file, match.begin) + std::string(indentation_step), patterns);
}

} // namespace janus::ide
