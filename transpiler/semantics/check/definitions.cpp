// Checks the code that belongs to a declaration: the bodies of functions, default values, and the
// initialisers of module-level values.

#include "semantics/check/definitions.hpp"

#include "semantics/check/body/body_checker.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/report.hpp"

namespace janus::semantics {

// -- functions

void check_callee(Environment& environment, Function& function)
{
    auto const found = environment.function_syntax.find(&function);
    if (found != environment.function_syntax.end() && found->second.syntax) {
        check_function(environment, function);
    }
}

void check_function(Environment& environment, Function& function)
{
    FunctionSyntax& syntax = environment.function_syntax.at(&function);
    if (syntax.checked || syntax.checking || !syntax.syntax->body) {
        return;
    }
    CheckingBody const checking{environment, *body_of(environment, function)};
    syntax.checking = true;
    TypeContext context{syntax.scope, function.generics, function.owner};
    context.generics.insert(context.generics.end(), syntax.outer_generics.begin(),
                            syntax.outer_generics.end());
    BodyChecker checker{environment, context, function.actor};
    if (function.actor) {
        checker.enter(*function.actor);
    }
    if (function.supervisor) {
        checker.enter(*function.supervisor);
    }
    checker.parts.function_bodies.function_body(function, *syntax.syntax->body);
    checker.finish();
    syntax.checked = true;
    syntax.checking = false;
}

void check_test(Environment& environment, CheckedBody& body, ast::Block const& code)
{
    CheckingBody const checking{environment, body};
    BodyChecker checker{environment, {body.scope, {}, nullptr}};
    checker.parts.function_bodies.function_body(*body.function, code);
    checker.finish();
}

// -- default values

/// `Fields` is the container in which a struct or a case holds its fields.
template <class Fields>
static void record_defaults(Environment& environment, FieldDefault where,
                            ast::List<ast::Field> syntax, Fields& fields)
{
    for (std::size_t at = 0; at < syntax.size(); ++at) {
        where.value = syntax[at].value;
        if (where.value) {
            environment.field_defaults[&fields[at]] = where;
        }
    }
}

template <class Fields>
static void check_defaults(Environment& environment, TypeContext const& context, Fields& fields)
{
    for (Field& field : fields) {
        auto const found = environment.field_defaults.find(&field);
        if (found == environment.field_defaults.end()) {
            continue;
        }
        BodyChecker checker{environment, context};
        found->second.open = true;
        field.initial = checker.check(found->second.value, field.type);
        found->second.open = false;
        checker.finish();
    }
}

void record_default_fields(Environment& environment, Declarations const& declarations)
{
    for (auto const& declared : declarations.structs) {
        record_defaults(environment, {nullptr, declared.scope, &declared.entity->generics},
                        declared.syntax->fields, declared.entity->fields);
    }
    for (auto const& declared : declarations.variants) {
        // A duplicate case appears in the syntax but not in the entity, so it is skipped by name.
        auto syntax = declared.syntax->variants.begin();
        for (Case& case_ : declared.entity->cases) {
            while (syntax->name.text != case_.name) {
                ++syntax;
            }
            record_defaults(environment, {nullptr, declared.scope, &declared.entity->generics},
                            syntax->fields, case_.fields);
        }
    }
}

void check_default_fields(Environment& environment, Declarations const& declarations)
{
    for (auto const& declared : declarations.structs) {
        check_defaults(environment, {declared.scope, declared.entity->generics, nullptr},
                       declared.entity->fields);
    }
    for (auto const& declared : declarations.variants) {
        for (Case& case_ : declared.entity->cases) {
            check_defaults(environment, {declared.scope, declared.entity->generics, nullptr},
                           case_.fields);
        }
    }
}

bool report_cyclic_default(Environment& environment, FunctionSyntax const& syntax, std::size_t at)
{
    auto const& begun = syntax.begun_defaults;
    if (std::ranges::find(begun, at) == begun.end()) {
        return false;
    }
    environment.report(Code::S2002, syntax.syntax->parameters[at].value->span,
                       "this default value depends on itself");
    return true;
}

Expr* default_argument(Environment& environment, Function& function, std::size_t at)
{
    Expr*& made = function.defaults[at];
    if (made) {
        return made;
    }
    FunctionSyntax& syntax = environment.function_syntax[&function];
    ast::Expr const* const written = syntax.syntax->parameters[at].value;
    if (report_cyclic_default(environment, syntax, at)) {
        auto* unknown = environment.make<Expr>();
        unknown->kind = ExprKind::unit;
        unknown->span = written->span;
        unknown->type = environment.error_type();
        return unknown;
    }
    syntax.begun_defaults.push_back(at);
    BodyChecker checker{environment, TypeContext{syntax.scope, function.generics, function.owner}};
    made = checker.check(written, function.parameters[at]->type);
    checker.finish();
    syntax.begun_defaults.pop_back();
    return made;
}

void check_default_arguments(Environment& environment, Function& function)
{
    auto const& parameters = environment.function_syntax.at(&function).syntax->parameters;
    for (std::size_t at = 0; at < parameters.size(); ++at) {
        if (parameters[at].value) {
            default_argument(environment, function, at);
        }
    }
}

// -- globals

/// Reads the type and checks the initialiser of a `let` or `var`, and stores both in `global`.
static void check_value(Environment& environment, GlobalSyntax const& syntax, Global& global)
{
    auto const* let = ast::get_if<ast::Let>(syntax.statement);
    auto const* var = ast::get_if<ast::Var>(syntax.statement);
    ast::Type const* written = let ? let->type : var->type;
    ast::Expr const* value = let ? let->value : var->value;
    TypeContext const context{syntax.scope, {}, nullptr};
    if (written) {
        global.type = TypeReader{environment, context}.read(written);
    }
    if (value) {
        BodyChecker checker{environment, context};
        global.initial = checker.check(value, global.type);
        checker.finish();
        global.type = global.type ? global.type : global.initial->type;
    } else if (!written) {
        environment.report(Code::S2002, global.span,
                           fmt::format("`{}` needs a type or a value", global.name));
        global.type = environment.error_type();
    }
}

/// Checks, once, the statement that binds this name in a script, and makes its names module-level.
static void check_script_global(Environment& environment, Global& global)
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
    shared.pattern = checker.parts.patterns.declaration(let->pattern, whole.type);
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

void check_global(Environment& environment, Global& global)
{
    GlobalSyntax& syntax = environment.global_syntax.at(&global);
    if (environment.script_values.contains(syntax.statement)) {
        return check_script_global(environment, global);
    }
    if (syntax.checked || syntax.checking) {
        return;
    }
    syntax.checking = true;
    check_value(environment, syntax, global);
    syntax.checking = false;
    syntax.checked = true;
}

// -- script globals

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
            scope.module->declarations.push_back(
                {.kind = Declaration::Kind::global, .global = global});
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

// -- receivers
// Infers which methods change their receiver, and checks that such receivers are mutable.
//
// A method changes its receiver if it assigns to a field of `self`, or calls a method on `self`
// that does. Mutually recursive methods are resolved together, after all bodies have been checked.

void report_immutable(Environment& environment, Local& local, Diagnostic problem)
{
    if (is_table(local.type)) {
        problem.suggest(local.reference ? fmt::format("give the parameter the type `&mut {}`",
                                                      to_string(local.type))
                                        : "declare it with `var`");
    } else if (!local.copied_from.empty()) {
        problem.suggest(std::string(help_for_copied_part))
            .fix({insert_before(local.copied_from, "&mut ")}, "borrow the value with `&mut`");
    }
    environment.report(
        std::move(problem.at(local.span, fmt::format("`{}` declared here", local.name))));
}

void record_mutation(Environment& environment, Local& local, Function* caller,
                     std::string_view method, Span receiver)
{
    local.assigned = true;
    if (caller) {
        caller->mutates_self = true;
    }
    if (local.mutable_ || local.name.empty()) {
        return;
    }
    report_immutable(environment, local,
                     diagnostic(Code::S0004, receiver, "`{}` changes `{}`, which is immutable",
                                method, local.name)
                         .suggest("declare it with `var`"));
}

void propagate_receiver_mutations(Environment& environment)
{
    std::vector<ReceiverUse>& uses = environment.receiver_uses;
    auto const unknown = [](ReceiverUse const& use) { return !use.method->mutates_self; };
    for (;;) {
        auto const changed = std::stable_partition(uses.begin(), uses.end(), unknown);
        if (changed == uses.end()) {
            return uses.clear();
        }
        std::for_each(changed, uses.end(), [&](ReceiverUse const& use) {
            record_mutation(environment, *use.local, use.caller, use.method->name, use.receiver);
            std::ranges::move(environment.diagnostics.take(),
                              std::back_inserter(use.body->found.problems));
        });
        uses.erase(changed, uses.end());
    }
}

} // namespace janus::semantics
