#include "semantics/passes/bodies.hpp"

#include "semantics/check/actors/actors.hpp"
#include "semantics/check/body/body_checker.hpp"
#include "semantics/check/default_values.hpp"
#include "semantics/check/functions.hpp"
#include "semantics/check/globals.hpp"
#include "semantics/check/receivers.hpp"
#include "semantics/check/script_globals.hpp"
#include "semantics/check/settings_uses.hpp"
#include "semantics/check/supervisors.hpp"
#include "semantics/passes/pruning.hpp"

namespace janus::semantics {

namespace {

CheckedBody& add_function_body(Environment& environment, Function& function, ModuleScope& scope,
                               Span code)
{
    CheckedBody& body = add_body(environment, scope, code);
    body.function = &function;
    environment.function_bodies[&function] = &body;
    return body;
}

void check_script(Environment& environment, Declarations const& declarations)
{
    Function& main = *declarations.script_main;
    ModuleScope& scope = *declarations.script_scope;
    finalize_script_globals(environment, scope, declarations.script);
    CheckedBody& body = add_function_body(
        environment, main, scope, source::join(main.span, declarations.script.back()->span));
    body.found.is_broken = !scope.module->syntax->unfinished.empty();
    CheckingBody const checking{environment, body};
    BodyChecker checker{environment, {&scope, {}, nullptr}};
    checker.script_body(main, declarations.script);
    checker.finish();
}

} // namespace

void check_all_bodies(Environment& environment, Declarations const& declarations)
{
    for (auto const& declared : declarations.supervisors) {
        resolve_supervisor(environment, *declared.entity, *declared.syntax, *declared.scope);
    }
    check_supervisor_cycles(environment);
    record_default_fields(environment, declarations);
    for (auto const& declared : declarations.globals) {
        check_global(environment, *declared.entity);
    }
    check_default_fields(environment, declarations);
    for (auto const& declared : declarations.functions) {
        check_default_arguments(environment, *declared.entity);
    }
    for (auto const& declared : declarations.functions) {
        check_function(environment, *declared.entity);
    }
    for (auto const& declared : declarations.actors) {
        check_actor(environment, *declared.entity, *declared.syntax, *declared.scope);
    }
    for (auto const& declared : declarations.supervisors) {
        check_supervisor(environment, *declared.entity, *declared.syntax, *declared.scope);
    }
    for (auto const& declared : declarations.tests) {
        ast::Block const& code = *declared.syntax->body;
        check_test(environment,
                   add_function_body(environment, *declared.entity, *declared.scope, code.span),
                   code);
    }
    check_test_settings(environment, declarations);
    if (declarations.script_main) {
        check_script(environment, declarations);
    }
    environment.bodies.front().found.problems = environment.diagnostics.take();
    propagate_receiver_mutations(environment);
    prune_program(environment);
}

} // namespace janus::semantics
