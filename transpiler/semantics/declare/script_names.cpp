#include "semantics/declare/script_names.hpp"

#include <map>

namespace janus::semantics {

namespace {

void add_names(ast::Pattern const* pattern, std::vector<ast::Name>& names);

void add_names(ast::List<ast::FieldPattern> fields, std::vector<ast::Name>& names)
{
    for (ast::FieldPattern const& field : fields) {
        if (field.pattern) {
            add_names(field.pattern, names);
        } else {
            names.push_back(field.name);
        }
    }
}

/// Appends the names that a pattern binds, judging by its syntax alone.
void add_names(ast::Pattern const* pattern, std::vector<ast::Name>& names)
{
    if (auto const* path = ast::get_if<ast::PathPattern>(pattern)) {
        if (ast::Name const name = ast::single_name(path)) {
            names.push_back(name);
        }
        for (ast::Pattern const* element : path->elements) {
            add_names(element, names);
        }
        add_names(path->fields, names);
    } else if (auto const* at = ast::get_if<ast::AtPattern>(pattern)) {
        names.push_back(at->name);
        add_names(at->inner, names);
    } else if (auto const* fields = ast::get_if<ast::FieldsPattern>(pattern)) {
        add_names(fields->fields, names);
    } else if (auto const* rest = ast::get_if<ast::RestPattern>(pattern)) {
        names.push_back(rest->name);
    } else if (pattern->kind == ast::PatternKind::tuple ||
               pattern->kind == ast::PatternKind::list) {
        for (ast::Pattern const* element :
             static_cast<ast::ManyPattern const*>(pattern)->elements) {
            add_names(element, names);
        }
    }
}

std::vector<ast::Name> bound_names(ast::Stmt const& statement)
{
    std::vector<ast::Name> names;
    if (auto const* var = ast::get_if<ast::Var>(&statement)) {
        names.push_back(var->name);
    } else if (auto const* let = ast::get_if<ast::Let>(&statement); let && !let->otherwise) {
        add_names(let->pattern, names);
    }
    std::erase_if(names, [](ast::Name name) { return !name || name.text == "_"; });
    return names;
}

} // namespace

bool is_script(ast::Module const& syntax)
{
    bool statements = false;
    for (ast::Item const& item : syntax.items) {
        if (item.kind != ast::ItemKind::statement) {
            continue;
        }
        if (auto const* nested = ast::get_if<ast::DeclStmt>(item.statement)) {
            auto const* function = ast::get_if<ast::Function>(nested->declaration);
            if (function && function->name.text == "main") {
                return false;
            }
        } else if (item.statement->kind != ast::StmtKind::let &&
                   item.statement->kind != ast::StmtKind::var &&
                   item.statement->kind != ast::StmtKind::error) {
            statements = true;
        }
    }
    return statements;
}

void offer_script_names(Environment& environment, ModuleScope& scope,
                        std::vector<ast::Stmt const*> const& script)
{
    std::map<std::string_view, int> times;
    for (ast::Stmt const* statement : script) {
        for (ast::Name const name : bound_names(*statement)) {
            ++times[name.text];
        }
    }
    for (ast::Stmt const* statement : script) {
        for (ast::Name const name : bound_names(*statement)) {
            if (times[name.text] != 1) {
                scope.rebound[name.text] = name.span;
            }
            if (times[name.text] != 1 || scope.find_own(name.text) ||
                scope.prelude->functions.contains(name.text)) {
                continue;
            }
            Global& made = environment.program.globals.emplace_back();
            made.name = name.text;
            made.span = name.span;
            made.declaration = statement->span;
            made.module = scope.module;
            auto const* let = ast::get_if<ast::Let>(statement);
            made.mutable_ = !let || let->mutable_;
            Symbol symbol;
            symbol.kind = SymbolKind::global;
            symbol.span = name.span;
            symbol.global = &made;
            scope.names.emplace(name.text, symbol);
            environment.global_syntax.emplace(&made, GlobalSyntax{statement, &scope});
            environment.script_values[statement].globals.push_back(&made);
        }
    }
}

} // namespace janus::semantics
