#include "semantics/check/functions.hpp"

#include "semantics/check/body/body_checker.hpp"

namespace janus::semantics {

void check_callee(Environment& environment, Function& function)
{
    auto const found = environment.function_syntax.find(&function);
    if (found == environment.function_syntax.end() || !found->second.syntax ||
        !found->second.syntax->body || found->second.checked) {
        return;
    }
    // The outcome depends on the order of the checks if the callee is still incomplete, and if it
    // is checked among the declarations, some of which are still incomplete.
    CheckedBody& caller = *environment.body;
    CheckedBody& callee = *body_of(environment, function);
    if (found->second.checking && &callee != &caller) {
        for (CheckedBody* const body : {&caller, &callee}) {
            body->needs_full_check = body->users_need_full_check = true;
            if (body->function && !body->declared->result) {
                environment.needs_full_check = true;
            }
        }
    }
    callee.needs_full_check = callee.needs_full_check || caller.needs_full_check;
    check_function(environment, function);
}

void check_function(Environment& environment, Function& function)
{
    FunctionSyntax& syntax = environment.function_syntax.at(&function);
    if (syntax.checked || syntax.checking || !syntax.syntax->body) {
        return;
    }
    CheckedBody& body = *body_of(environment, function);
    CheckingBody const checking{environment, body};
    // After an edit, the code comes from a later version of the file than the signature.
    ast::Function current = *syntax.syntax;
    if (body.syntax) {
        ast::Function const& edited = *std::get<ast::Function const*>(body.syntax->owner);
        current.body = edited.body;
        current.contracts = edited.contracts;
        current.context_where = edited.context_where;
    }
    ast::Function const* const declared = std::exchange(syntax.syntax, &current);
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
    checker.function_body(function, *current.body);
    checker.finish();
    syntax.syntax = declared;
    syntax.checked = true;
    syntax.checking = false;
}

void check_test(Environment& environment, CheckedBody& body)
{
    CheckingBody const checking{environment, body};
    BodyChecker checker{environment, {body.scope, {}, nullptr}};
    checker.function_body(*body.function, *std::get<ast::Test const*>(body.syntax->owner)->body);
    checker.finish();
}

} // namespace janus::semantics
