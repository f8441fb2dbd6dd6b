#include "ide/display.hpp"

#include "ide/completion/candidates.hpp"
#include "ide/targets.hpp"
#include "ownership/loop_copies.hpp"
#include "semantics/declare/declarations.hpp"
#include "semantics/environment/environment.hpp"
#include "semantics/program/walk.hpp"

namespace janus::ide {

using namespace semantics;

// -- Hover

namespace {

std::string describe_waiting(Cursor const& at, Span name, Candidate const& callee)
{
    if (callee.as<Function>() && callee.as<Function>()->role == LibraryRole::step) {
        return "Only a workflow can use it.";
    }
    // A call may wait although its callee does not, such as `map` with a closure that waits.
    auto const& calls = at.index().calls;
    auto const call = std::ranges::find(calls, name, &CallSite::name);
    bool const only_yields = callee.as<Function>() && callee.as<Function>()->only_yields;
    if (callee.waits() || (call != calls.end() && call->waits && !only_yields)) {
        return "**Waits.** The caller is suspended, and its thread runs other work.";
    }
    return callee.is_called() ? "Does not wait." : "";
}

} // namespace

std::optional<Hover> hover(Cursor const& at)
{
    Tokens const tokens{at.source()};
    std::uint32_t const word = tokens.word_at(at.offset);
    if (Candidates const meanings = meanings_of(at, tokens, word); !meanings.empty()) {
        Candidate const& meant = meanings.front();
        std::string const waiting = describe_waiting(at, tokens.span(word), meant);
        std::string const documentation = meant.documentation(at.program);
        char const* const separator = waiting.empty() || documentation.empty() ? "" : "\n\n";
        return Hover{tokens.span(word), meant.signature(at.program).text(),
                     documentation + separator + waiting};
    }
    // A keyword or a blank is inside a whole block, whose type would say nothing about it.
    TypedExpression const* const expression = at.index().expression_at(at.offset);
    if (!expression || !expression->type || expression->type->kind == TypeKind::error ||
        at.source().text(expression->span).find('\n') != std::string_view::npos) {
        return std::nullopt;
    }
    return Hover{expression->span, to_string(expression->type), {}};
}

// -- Inlay hints

namespace {

/// Returns the nearest token in this direction that is not part of a list such as `(a, b)`.
std::uint32_t skip_names(Tokens const& tokens, std::uint32_t at, int step)
{
    while (syntax::is_name(tokens.kind(at)) || tokens.kind(at) == TokenKind::comma ||
           tokens.kind(at) == TokenKind::paren_open || tokens.kind(at) == TokenKind::paren_close) {
        at += static_cast<std::uint32_t>(step);
    }
    return at;
}

/// Returns whether the name is bound without a written type. Names in the patterns of arms are left
/// out, because hints would make those lines too long.
bool lacks_type(Tokens const& tokens, std::uint32_t name, Kind kind)
{
    TokenKind const before = tokens.kind(skip_names(tokens, name, -1));
    TokenKind const after = tokens.kind(skip_names(tokens, name, 1));
    if (kind == Kind::parameter) {
        return before == TokenKind::bar && tokens.kind(name + 1) != TokenKind::colon;
    }
    return after != TokenKind::colon &&
           (before == TokenKind::keyword_let || before == TokenKind::keyword_var ||
            before == TokenKind::keyword_const || before == TokenKind::keyword_for);
}

} // namespace

std::vector<InlayType> inlay_types(driver::Workspace& program, Span range)
{
    Tokens const tokens{program.sources()[range.file]};
    std::vector<InlayType> hints;
    for (Reference const& reference : program.index(range.file).references) {
        auto const* const local = target_as<Local>(reference.target);
        auto const* const global = target_as<Global>(reference.target);
        TypeRef const type = local ? local->type : global ? global->type : nullptr;
        if (!reference.is_definition || !type || type->kind == TypeKind::error ||
            !touches(range, reference.span.end)) {
            continue;
        }
        std::uint32_t const name = tokens.first_from(reference.span.begin);
        std::string text = to_string(type);
        bool const is_obvious = tokens.text(name + 2) == text; // as in `let p = Point { … }`
        if (lacks_type(tokens, name, kind_of(reference.target)) && !is_obvious) {
            hints.push_back({reference.span.end, std::move(text)});
        }
    }
    return hints;
}

std::map<std::uint32_t, std::string_view> inlay_copies(driver::Workspace& program, Span range)
{
    // The analysis needs complete bodies, and statements with errors are missing from them.
    if (!program.environment() || program.diagnostics().has_errors()) {
        return {};
    }
    struct Roots final : Visitor {
        using Visitor::visit;
        void visit(Expr*& slot) override { found.push_back(slot); }

        std::vector<Expr*> found;
    } roots;
    Program& checked = program.environment()->program;
    for_each_root(checked, roots);
    ownership::Consumption consumption(checked);
    std::map<std::uint32_t, std::string_view> hints;
    for (Expr* const body : roots.found) {
        if (body->span.file != range.file) {
            continue;
        }
        for (auto const& copy : ownership::find_loop_copies(checked, consumption, *body)) {
            if (copy.span.file == range.file && touches(range, copy.span.begin)) {
                hints.emplace(copy.span.begin, copy.reason);
            }
        }
    }
    return hints;
}

// -- Colours

std::vector<ColouredName> name_colours(driver::Workspace& program, std::uint32_t file)
{
    FileIndex const& index = program.index(file);
    Tokens const tokens{program.sources()[file]};
    std::map<std::uint32_t, ColouredName> by_offset;
    for (Reference const& reference : index.references) {
        Candidate const meant = candidate_for(reference.target, reference.owner);
        ColouredName const name{reference.span, meant.kind, reference.is_definition,
                                !program.definition(reference.target), meant.waits()};
        // In the shorthand `Point { x }`, the variable matters more than the field.
        if (!by_offset.emplace(name.span.begin, name).second && meant.as<Local>()) {
            by_offset[name.span.begin] = name;
        }
    }
    for (CallSite const& call : index.calls) {
        // A built-in function such as `ask` has no declaration, and therefore no reference.
        bool const is_method = tokens.is_dot(tokens.first_from(call.name.begin) - 1);
        ColouredName const name{.span = call.name,
                                .kind = is_method ? Kind::method : Kind::function,
                                .is_built_in = true};
        if (!call.name.empty()) {
            by_offset.emplace(name.span.begin, name).first->second.waits |= call.waits;
        }
    }
    std::vector<ColouredName> names;
    for (auto const& [offset, name] : by_offset) {
        std::uint32_t const word = tokens.word_at(offset);
        if (tokens.is_word(word) && tokens.span(word) == name.span && tokens.text(word) != "self") {
            names.push_back(name);
        }
    }
    return names;
}

// -- Runnable code

namespace {

ast::Decl const* declaration_in(ast::Item const& item)
{
    auto const* const nested = ast::get_if<ast::DeclStmt>(item.statement);
    return nested ? nested->declaration : nullptr;
}

} // namespace

std::vector<ast::Test const*> find_tests(ast::List<ast::Item> items)
{
    std::vector<ast::Test const*> tests;
    for (ast::Item const& item : items) {
        if (auto const* const test = ast::get_if<ast::Test>(declaration_in(item))) {
            tests.push_back(test);
        } else if (auto const* const space = ast::get_if<ast::Namespace>(declaration_in(item))) {
            std::vector<ast::Test const*> const inner = find_tests(space->items);
            tests.insert(tests.end(), inner.begin(), inner.end());
        }
    }
    return tests;
}

std::optional<source::Span> find_start(ast::Module const& syntax)
{
    bool const is_script = semantics::is_script(syntax);
    for (ast::Item const& item : syntax.items) {
        auto const* const function = ast::get_if<ast::Function>(declaration_in(item));
        if (function && function->name.text == "main") {
            return function->name.span;
        }
        if (is_script && item.statement && !declaration_in(item)) {
            return item.span;
        }
    }
    return std::nullopt;
}

} // namespace janus::ide
