#include "semantics/incremental/bodies.hpp"

#include "semantics/check/actors/actors.hpp"
#include "semantics/check/body/body_checker.hpp"
#include "semantics/check/default_values.hpp"
#include "semantics/check/functions.hpp"
#include "semantics/check/globals.hpp"
#include "semantics/check/receivers.hpp"
#include "semantics/check/script_globals.hpp"
#include "semantics/check/settings_uses.hpp"
#include "semantics/check/supervisors.hpp"
#include "semantics/declare/returns_value.hpp"
#include "semantics/generics/changing_calls.hpp"
#include "semantics/incremental/pruning.hpp"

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
    body.needs_full_check = true;
    body.found.is_broken = !scope.module->syntax->unfinished.empty();
    CheckingBody const checking{environment, body};
    BodyChecker checker{environment, {&scope, {}, nullptr}};
    checker.script_body(main, declarations.script);
    checker.finish();
}

/// Makes each method of a trait use its implementations, because a call of it may run any of them.
void link_implementations(Environment& environment)
{
    for (Impl const& impl : environment.program.impls) {
        for (std::size_t at = 0; impl.trait && at < impl.trait->methods.size(); ++at) {
            Function& method = *impl.trait->methods[at];
            if (Function* const own = method_of(impl, method)) {
                body_of(environment, method)->found.uses.push_back(body_of(environment, *own));
            }
        }
    }
    // A default method is checked as a method of the trait only if some call needs it.
    for (Trait const& trait : environment.program.traits) {
        for (Function* const method : trait.methods) {
            if (environment.function_syntax.at(method).syntax->body) {
                CheckedBody& body = *body_of(environment, *method);
                body.needs_full_check = body.users_need_full_check = true;
            }
        }
    }
}

/// Removes what later passes look for in all locals and closures, including the replaced ones.
class OldCodeEraser final : public Visitor {
public:
    void bind(Local& local) override { local.has_alias = false; }
    void visit_function(Function& function) override
    {
        Visitor::visit_function(function);
        function.accesses = {};
    }
};

/// Returns false if the new body changes whether the result is inferred, and the signature has been
/// compared with that of a trait.
bool reset_function(Environment& environment, CheckedBody& body)
{
    Function& function = *body.function;
    DeclaredState& declared = *body.declared;
    if (auto const* const syntax = std::get_if<ast::Function const*>(&body.syntax->owner)) {
        bool const is_inferred = !(*syntax)->result && returns_value(*(*syntax)->body);
        if (is_inferred != (declared.result == nullptr)) {
            if (function.implements || function.actor) {
                return false;
            }
            declared.result = is_inferred ? nullptr : environment.scalar(TypeKind::void_);
        }
        environment.function_syntax.at(&function).checked = false;
    }
    function.body = nullptr;
    function.result = declared.result;
    function.mutates_self = declared.mutates_self;
    function.suspends = declared.suspends;
    function.can_yield = function.only_yields = function.counts_calls = function.is_broken = false;
    function.wait_causes.clear();
    for (std::size_t at = 0; at < function.parameters.size(); ++at) {
        *function.parameters[at] = declared.parameters[at];
    }
    return true;
}

} // namespace

void check_all_bodies(Environment& environment, Declarations const& declarations)
{
    CheckedBody& outside = environment.bodies.front();
    outside.needs_full_check = true;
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
        check_test(environment, add_function_body(environment, *declared.entity, *declared.scope,
                                                  declared.syntax->body->span));
    }
    check_test_settings(environment, declarations);
    if (declarations.script_main) {
        check_script(environment, declarations);
    }
    // The variables of a script are checked by whichever body uses them first.
    environment.needs_full_check =
        environment.needs_full_check || !environment.script_values.empty();
    outside.found.problems = environment.diagnostics.take();
    propagate_receiver_mutations(environment);
    link_implementations(environment);
    prune_program(environment);
}

bool check_bodies_again(Environment& environment, std::span<CheckedBody* const> bodies)
{
    OldCodeEraser eraser;
    for_each_root(select_bodies(environment.program, bodies), eraser);
    environment.receiver_uses.clear();
    environment.first_undefined_names.clear();
    std::vector<CheckedBody*> written;
    std::ranges::copy_if(bodies, std::back_inserter(written), &CheckedBody::syntax);
    for (CheckedBody* const body : written) {
        body->found = {};
        if (body->function && !reset_function(environment, *body)) {
            return false;
        }
    }
    for (CheckedBody* const body : written) {
        if (body->handler) {
            check_handler(environment, *body);
        } else if (std::holds_alternative<ast::Test const*>(body->syntax->owner)) {
            check_test(environment, *body);
        } else {
            check_function(environment, *body->function);
        }
    }
    propagate_receiver_mutations(environment);
    for (CheckedBody* const body : written) {
        prune_body(environment, *body);
    }
    return true;
}

Selection select_bodies(Program& program, std::span<CheckedBody* const> bodies)
{
    Selection selection{program};
    selection.is_everything = false;
    for (CheckedBody const* const body : bodies) {
        if (body->handler) {
            selection.handlers.push_back(*body->handler);
            continue;
        }
        selection.functions.push_back(body->function);
        if (body->function->changing_form) {
            selection.functions.push_back(body->function->changing_form);
        }
    }
    return selection;
}

} // namespace janus::semantics
