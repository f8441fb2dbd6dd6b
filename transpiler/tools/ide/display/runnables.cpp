#include "ide/display/runnables.hpp"

#include "semantics/declare/declarations.hpp"

namespace janus::ide {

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
