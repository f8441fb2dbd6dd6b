#include "semantics/advice/misspelt_declaration.hpp"

#include "syntax/repair/repair.hpp"

#include <fmt/format.h>

namespace janus::semantics {

std::optional<Diagnostic> misspelt_declaration(ast::Stmt const& statement, ModuleScope& scope)
{
    auto const* expression = ast::get_if<ast::ExprStmt>(&statement);
    auto const* call = expression ? ast::get_if<ast::Call>(expression->value) : nullptr;
    auto const* first = call && call->command ? ast::get_if<ast::NameExpr>(call->callee) : nullptr;
    if (!first) {
        return std::nullopt;
    }
    std::string const word(first->name.text);
    std::string const foreign(syntax::meant_keyword(word));
    std::string const near{nearest_name(word, {"func", "struct", "enum", "union", "trait", "impl",
                                               "type", "error", "actor", "grain", "const",
                                               "message", "supervisor", "import", "module"})};
    if (foreign.empty() && near.empty()) {
        return std::nullopt;
    }
    ast::Expr const* declared = call->arguments.empty() ? nullptr : call->arguments[0].value;
    if (auto const* function = ast::get_if<ast::Call>(declared)) {
        declared = function->callee;
    }
    if (auto const* name = ast::get_if<ast::NameExpr>(declared)) {
        scope.poisoned_names.insert(name->name.text);
    }
    if (!foreign.empty()) {
        return Diagnostic{Code::P0018, first->span, fmt::format("`{}` is not Janus", word)}.suggest(
            fmt::format("write `{}`", foreign), foreign);
    }
    Diagnostic problem{Code::P0010, statement.span, "this statement is outside any function"};
    problem.edits = {{first->span, near}};
    return problem.suggest(fmt::format("did you mean `{}`?", near), near);
}

} // namespace janus::semantics
