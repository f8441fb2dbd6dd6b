#include "semantics/check/script_globals.hpp"

#include "semantics/check/body/body_checker.hpp"
#include "semantics/check/globals.hpp"
#include "semantics/program/walk.hpp"

namespace janus::semantics {

namespace {

/// Finds out whether a value consists only of literals, so that it can be computed at any time.
class LiteralCheck final : public Visitor {
public:
    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        switch (slot->kind) {
        case ExprKind::integer:
        case ExprKind::floating:
        case ExprKind::string:
        case ExprKind::bytes:
        case ExprKind::boolean:
        case ExprKind::none:
        case ExprKind::enum_case:
        case ExprKind::construct:
        case ExprKind::construct_case:
        case ExprKind::tuple:
        case ExprKind::list:
        case ExprKind::map:
            return for_each_child(*slot, *this);
        case ExprKind::convert:
            found = found && as<Convert>(*slot).conversion != Conversion::cast;
            return for_each_child(*slot, *this);
        default:
            found = false;
        }
    }

    bool found = true;
};

Let* global_initializer(Environment& environment, Global* global, Expr* value, Span span)
{
    auto* made = environment.make<Let>();
    made->kind = StmtKind::let;
    made->span = span;
    made->global = global;
    made->value = value;
    return made;
}

} // namespace

void check_script_global(Environment& environment, Global& global)
{
    GlobalSyntax const& syntax = environment.global_syntax.at(&global);
    ScriptValue& shared = environment.script_values.at(syntax.statement);
    if (shared.is_needed) {
        return;
    }
    shared.is_needed = true;
    // The names get their types only after the value has been checked, so that an initialiser that
    // uses one of them is reported as a cycle.
    Global whole;
    whole.name = global.name;
    whole.span = global.span;
    check_value(environment, syntax, whole);
    shared.value = whole.initial;
    auto const* let = ast::get_if<ast::Let>(syntax.statement);
    if (!let || ast::single_name(let->pattern)) {
        global.type = whole.type;
        return;
    }
    BodyChecker checker{environment, {syntax.scope, {}, nullptr}};
    shared.pattern = checker.declaration(let->pattern, whole.type);
    checker.finish();
    std::vector<Local*> const bound = locals_bound_by(*shared.pattern);
    for (Global* name : shared.globals) {
        name->type = environment.error_type();
        for (Local const* local : bound) {
            if (local->name == name->name) {
                name->type = local->type;
            }
        }
    }
}

void finalize_script_globals(Environment& environment, ModuleScope& scope,
                             std::vector<ast::Stmt const*> const& script)
{
    for (ast::Stmt const* statement : script) {
        auto const found = environment.script_values.find(statement);
        if (found == environment.script_values.end()) {
            continue;
        }
        ScriptValue const& shared = found->second;
        LiteralCheck plain;
        if (Expr* value = shared.value) {
            plain.visit(value);
        }
        for (Global* global : shared.globals) {
            if (!shared.is_needed) {
                scope.names.erase(global->name);
                continue;
            }
            global->deferred = shared.pattern || !plain.found;
            global->initial = global->deferred ? nullptr : shared.value;
            scope.module->declarations.push_back({});
            scope.module->declarations.back().kind = Declaration::Kind::global;
            scope.module->declarations.back().global = global;
        }
        if (!shared.is_needed) {
            environment.script_values.erase(found);
        }
    }
}

Stmt* make_script_values(Environment& environment, ScriptValue& shared)
{
    Global* const first = shared.globals.front();
    if (!first->deferred) {
        return nullptr;
    }
    Span const span = first->declaration;
    if (!shared.pattern) {
        return global_initializer(environment, first, shared.value, span);
    }
    auto* whole = environment.make<Let>();
    whole->kind = StmtKind::let;
    whole->span = span;
    whole->pattern = shared.pattern;
    whole->value = shared.value;
    std::vector<Stmt*> statements{whole};
    std::vector<Local*> const bound = locals_bound_by(*shared.pattern);
    for (Global* global : shared.globals) {
        for (Local* local : bound) {
            if (local->name != global->name) {
                continue;
            }
            local->used = true;
            auto* part = environment.make<LocalRef>();
            part->kind = ExprKind::local;
            part->span = global->span;
            part->type = local->type;
            part->local = local;
            statements.push_back(global_initializer(environment, global, part, global->span));
        }
    }
    auto* block = environment.make<Block>();
    block->kind = ExprKind::block;
    block->span = span;
    block->type = environment.scalar(TypeKind::void_);
    block->statements = environment.program.arena->list(statements);
    auto* made = environment.make<ExprStmt>();
    made->kind = StmtKind::expression;
    made->span = span;
    made->value = block;
    return made;
}

} // namespace janus::semantics
