#include "semantics/check/functions.hpp"

#include "semantics/check/body/body_checker.hpp"

namespace janus::semantics {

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
    checker.function_body(function, *syntax.syntax->body);
    checker.finish();
    syntax.checked = true;
    syntax.checking = false;
}

void check_test(Environment& environment, CheckedBody& body, ast::Block const& code)
{
    CheckingBody const checking{environment, body};
    BodyChecker checker{environment, {body.scope, {}, nullptr}};
    checker.function_body(*body.function, code);
    checker.finish();
}

} // namespace janus::semantics
