// Resolves qualified names, and reads expressions that denote types, such as the first part of
// `Map[String, i64].new()`.
#include "semantics/declare/type_reader.hpp"
#include "semantics/environment/environment.hpp"
#include "semantics/environment/library.hpp"

namespace janus::semantics {

Symbol TypeReader::find_path(ast::Path path, bool use)
{
    if (!context_.scope->find(path[0].text)) {
        Symbol const found = find_in_library(path);
        record_symbol(environment_, path.back().span, found);
        return found;
    }
    ModuleScope* scope = context_.scope;
    for (std::size_t at = 0; at + 1 < path.size(); ++at) {
        Symbol const part = scope->find_before(path[at].text, path[at + 1].text);
        record_symbol(environment_, path[at].span, part);
        record_qualifier(environment_, path[at + 1].span, part);
        if (part.kind != SymbolKind::module) {
            return {};
        }
        scope = part.module;
    }
    Symbol const found =
        path.size() == 1 ? scope->find(path[0].text) : scope->find_own(path.back().text);
    record_symbol(environment_, path.back().span, found);
    if (use) {
        report_hidden(environment_, *context_.scope, *scope, found, path.back());
    }
    return found;
}

/// Finds a type such as `json.JsonValue` or `std.json.JsonValue`, which needs no import.
Symbol TypeReader::find_in_library(ast::Path path)
{
    std::string module;
    for (ast::Name const& part : path.first(path.size() - 1)) {
        module += (module.empty() ? "" : "/") + std::string(part.text);
    }
    if (module == "cluster") { // `cluster` is built in, and is not a library module.
        return environment_.prelude.find_own("Cluster" + std::string(path.back().text));
    }
    std::string_view const library = library_of(module);
    if (library.empty()) {
        return {};
    }
    ModuleScope const& scope = library_scope(environment_, library);
    record_qualifier(environment_, path.back().span, scope);
    return scope.find_own(path.back().text);
}

/// Returns the symbol that an expression such as `module.Name` refers to.
Symbol TypeReader::symbol_of(ast::Expr const* expression)
{
    std::vector<ast::Name> path;
    while (auto const* member = ast::get_if<ast::Member>(expression)) {
        path.insert(path.begin(), member->name);
        expression = member->base;
    }
    auto const* first = ast::get_if<ast::NameExpr>(expression);
    if (!first || path.empty()) {
        return {};
    }
    path.insert(path.begin(), first->name);
    return find_path(path, true);
}

TypeRef TypeReader::from_expression(ast::Expr const* expression)
{
    if (auto const* name = ast::get_if<ast::NameExpr>(expression)) {
        return find_named(name->name.text, {}, name->span);
    }
    if (auto const* index = ast::get_if<ast::Index>(expression)) {
        auto const* name = ast::get_if<ast::NameExpr>(index->base);
        Symbol const qualified = name ? Symbol{} : symbol_of(index->base);
        if (!name && !qualified.is_type()) {
            return nullptr;
        }
        std::vector<TypeRef> arguments;
        for (ast::IndexArgument const& argument : index->arguments) {
            TypeRef type = nullptr;
            if (argument.type) {
                type = read(argument.type);
            } else if (argument.value && !argument.slice) {
                type = from_expression(argument.value);
            }
            auto const* word = ast::get_if<ast::NameExpr>(argument.value);
            bool const generic =
                name && context_.scope->find(name->name.text).type_parameters() > 0;
            if (!type && word && generic) {
                type = unknown(word->name.text, word->span);
            }
            if (!type || type->kind == TypeKind::error) {
                return type;
            }
            arguments.push_back(type);
        }
        return name ? find_named(name->name.text, arguments, index->span)
                    : apply(qualified, std::move(arguments), index->span);
    }
    if (expression->kind == ast::ExprKind::member) {
        Symbol const qualified = symbol_of(expression);
        return qualified.is_type() ? apply(qualified, {}, expression->span) : nullptr;
    }
    if (auto const* table = ast::get_if<ast::Table>(expression)) {
        return record_from_table(*table);
    }
    if (expression->kind == ast::ExprKind::array) {
        auto const& array = static_cast<ast::Many const&>(*expression);
        if (array.elements.size() != 1) {
            return nullptr;
        }
        TypeRef const element = from_expression(array.elements[0]);
        return element ? environment_.list(element) : nullptr;
    }
    if (expression->kind == ast::ExprKind::tuple) {
        std::vector<TypeRef> parts;
        for (ast::Expr const* part : static_cast<ast::Many const&>(*expression).elements) {
            TypeRef const type = from_expression(part);
            if (!type) {
                return nullptr;
            }
            parts.push_back(type);
        }
        return parts.empty() ? environment_.scalar(TypeKind::void_)
                             : environment_.types.composite(TypeKind::tuple, std::move(parts));
    }
    return nullptr;
}

} // namespace janus::semantics
