#include "semantics/check/globals.hpp"

#include "semantics/check/body/body_checker.hpp"
#include "semantics/check/script_globals.hpp"

#include <fmt/format.h>

namespace janus::semantics {

void check_value(Environment& environment, GlobalSyntax const& syntax, Global& global)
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
        global.initial = global.type ? checker.check_as(value, global.type) : checker.check(value);
        checker.finish();
        global.type = global.type ? global.type : global.initial->type;
    } else if (!written) {
        environment.report(Code::S2002, global.span,
                           fmt::format("`{}` needs a type or a value", global.name));
        global.type = environment.error_type();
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

} // namespace janus::semantics
