#include "ide/editing/quick_fixes.hpp"

#include <cctype>

#include <fmt/format.h>

#include "ide/navigation/references.hpp"
#include "ide/targets.hpp"
#include "semantics/exhaustiveness/exhaustiveness.hpp"
#include "syntax/parser.hpp"

namespace janus::ide {

using namespace semantics;

namespace {

constexpr std::string_view indentation_step = "    ";

/// Returns the white space at the start of the line that contains the offset.
std::string indentation_at(source::SourceFile const& file, std::uint32_t offset)
{
    std::string_view const line = file.line_text(file.position(offset).line);
    return std::string(line.substr(0, line.find_first_not_of(" \t")));
}

// -- Missing arms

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
        fmt::format("{}{}| ", indentation_at(at.source(), receive.span.begin), indentation_step);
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

/// Returns the fix for the diagnostic of a `match` that is not exhaustive, which must have an edit.
Fix add_missing_arms(driver::Workspace& program, Diagnostic const& problem)
{
    // The checker does not know the layout of the text, so only the patterns of its edit are kept.
    std::string_view rest = problem.edits.front().text;
    std::vector<std::string> patterns;
    for (std::size_t end = rest.find(arm_body); end != rest.npos; end = rest.find(arm_body)) {
        std::size_t const begin = rest.rfind("\n| ", end) + 3;
        patterns.emplace_back(rest.substr(begin, end - begin));
        rest.remove_prefix(end + arm_body.size());
    }
    Span const match = problem.span;
    source::SourceFile const& file = program.sources()[match.file];
    Tokens const tokens{file};
    std::uint32_t last = tokens.first_from(match.end) - 2; // the token before `end`
    while (tokens.kind(last) == TokenKind::newline) {
        --last;
    }
    std::string const prefix =
        fmt::format("{}{}| ", indentation_at(file, match.begin), indentation_step);
    return insert_arms(file, tokens, last, prefix, patterns);
}

// -- Changes to declarations

// The checker does not keep the positions of keywords or the layout of the text, so these fixes are
// derived from the tokens. There is no fix if a declaration does not have the expected form.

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

/// For a change of an immutable variable (S0004), turns its `let` into `var`, or copies the
/// parameter into a `var`.
std::optional<Fix> make_mutable(driver::Workspace& program, Diagnostic const& problem)
{
    Reference const* const use = reference_under({program, problem.span.file, problem.span.begin});
    std::optional<Span> const name = use ? program.definition(use->target) : std::nullopt;
    if (!name) {
        return std::nullopt;
    }
    source::SourceFile const& file = program.sources()[name->file];
    Tokens const tokens{file};
    std::uint32_t const declared = tokens.first_from(name->begin);
    std::uint32_t const equal = find_on_line(tokens, declared, TokenKind::equal);
    if (tokens.kind(declared - 1) == TokenKind::keyword_let && equal != no_token) {
        return Fix{fmt::format("Declare `{}` with `var`", tokens.text(declared)),
                   {{tokens.span(declared - 1), "var"}, {tokens.span(equal), ":="}}};
    }
    // After `list.push(1)` or `point.x = 1`, the author may expect the caller to see the change.
    std::uint32_t const next = tokens.first_from(problem.span.begin) + 1;
    bool const changes_part = tokens.is_dot(next) || tokens.kind(next) == TokenKind::square_open;
    return problem.help.starts_with("copy") && !changes_part
               ? copy_parameter(file, tokens, declared)
               : std::nullopt;
}

/// For a name that its module does not export (S4004), adds `pub` to the declaration.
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

/// For a function that is named like a hook (S3021), removes `func` and empty parentheses.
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

/// For an `impl` that lacks a method (S0010), adds a method that calls `todo()`. The text of the
/// diagnostic's edit is the signature.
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

// -- Choosing the fix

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
        fixes.push_back({"Propagate the error with `?`", {diagnostics::insert_after(value, "?")}});
    }
    fixes.push_back({"Ignore the error with `_ =`", {insert_before(value, "_ = ")}});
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
    case Code::S3021:
        return make_hook(program, problem);
    default:
        return std::nullopt;
    }
}

} // namespace

std::optional<Fix> add_missing_handlers(Cursor const& at)
{
    return add_handlers_in(at, at.program.syntax(at.file).items);
}

std::vector<Fix> quick_fixes(driver::Workspace& program, Diagnostic const& problem)
{
    if ((problem.code == Code::S5001 || problem.code == Code::W0007) && !problem.edits.empty()) {
        return {add_missing_arms(program, problem)};
    }
    std::optional<Fix> fix = problem.code == Code::S0010 && !problem.edits.empty()
                                 ? add_missing_method(program, problem)
                                 : follow_hint(program, problem);
    if (!fix && program.environment()) {
        if (problem.code == Code::S2010) {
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
