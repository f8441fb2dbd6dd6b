// Checks the places where settings are given or read before a node has started.

#include "semantics/check/definitions.hpp"

#include "semantics/check/body/body_checker.hpp"
#include "semantics/program/report.hpp"

namespace janus::semantics {

namespace {

bool is_settings_type(TypeRef type)
{
    return type && type->kind == TypeKind::structure && type->structure->current;
}

class EarlySettings final : public Visitor {
public:
    explicit EarlySettings(Environment& environment) : environment_(environment) {}

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::closure) {
            return;
        }
        Function const* const called =
            slot->kind == ExprKind::call ? as<Call>(*slot).function : nullptr;
        if (called && is_settings_type(called->owner) &&
            called->owner->structure->current == called) {
            environment_.report(
                diagnostic(Code::S2001, slot->span, "the settings are not known here yet")
                    .note("this value is computed before the node starts")
                    .suggest("call `current()` in the function that needs a setting; the call is "
                             "cheap"));
        }
        for_each_child(*slot, *this);
    }

private:
    Environment& environment_;
};

Function* function_returning(Environment& environment, Test const& test, Expr* value)
{
    auto* const body = environment.make<Block>();
    body->kind = ExprKind::block;
    body->span = value->span;
    body->type = value->type;
    body->value = value;
    Function& made = environment.program.functions.emplace_back();
    made.name = environment.keep(fmt::format("settings_of_{}", test.function->name));
    made.span = made.declaration = value->span;
    made.module = test.function->module;
    made.result = value->type;
    made.body = body;
    return &made;
}

void add_test_settings(Environment& environment, Test& test, ModuleScope& scope,
                       ast::Annotation const& annotation)
{
    auto const refuse = [&](Span span) {
        environment.report(
            diagnostic(Code::S2001, span, "a test's `@settings` needs a struct with `@settings`")
                .suggest("write, for example, `@settings(Config { port: 0 })`"));
    };
    if (annotation.arguments.empty()) {
        refuse(annotation.span);
    }
    for (ast::Argument const& argument : annotation.arguments) {
        if (!argument.value || argument.name) {
            return refuse(annotation.span);
        }
        BodyChecker checker{environment, {&scope, {}, nullptr}};
        Expr* value = checker.check(argument.value);
        checker.finish();
        if (is_settings_type(value->type)) {
            EarlySettings(environment).visit(value);
            test.settings.push_back(function_returning(environment, test, value));
        } else if (value->type->kind != TypeKind::error) {
            refuse(value->span);
        }
    }
}

} // namespace

void check_test_settings(Environment& environment, Declarations const& declarations)
{
    for (auto const& declared : declarations.tests) {
        for (ast::Annotation const& annotation : declared.syntax->annotations) {
            if (annotation.name.text == "settings") {
                Test& test = *std::ranges::find(declared.entity->module->tests, declared.entity,
                                                &Test::function);
                add_test_settings(environment, test, *declared.scope, annotation);
            }
        }
    }
}

void refuse_early_settings(Environment& environment)
{
    EarlySettings check{environment};
    for (Global& global : environment.program.globals) {
        if (global.initial && !global.deferred) {
            check.visit(global.initial);
        }
    }
    for (Struct& structure : environment.program.structs) {
        for (Field& field : structure.fields) {
            if (structure.current && field.initial) {
                check.visit(field.initial);
            }
        }
    }
}

} // namespace janus::semantics
