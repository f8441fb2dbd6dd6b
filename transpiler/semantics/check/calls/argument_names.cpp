#include "semantics/check/calls/argument_names.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace janus::semantics {

std::optional<Diagnostic> find_naming_error(std::string const& callee, Names const& parameters,
                                            ast::List<ast::Argument> arguments)
{
    Names given;
    bool named = false;
    for (ast::Argument const& argument : arguments) {
        std::string_view const name = argument.name.text;
        if (!argument.name && named) {
            return Diagnostic{Code::S2001, argument.value ? argument.value->span : Span{},
                              "a positional argument cannot follow a named argument"}
                .suggest("name this argument too, or move it before the named arguments");
        }
        if (!argument.name) {
            if (given.size() < parameters.size()) {
                given.push_back(parameters[given.size()]);
            }
            continue;
        }
        named = true;
        if (std::find(parameters.begin(), parameters.end(), name) == parameters.end()) {
            Diagnostic problem{Code::S0001, argument.name.span,
                               fmt::format("{} has no parameter `{}`", callee, name)};
            if (name == "node") {
                problem.note("to choose an actor's node, write the option outside all parentheses: "
                             "`let a = spawn Worker(1), node: .any`");
            }
            suggest_nearest(problem, name, parameters);
            return problem;
        }
        if (std::find(given.begin(), given.end(), name) != given.end()) {
            return Diagnostic{Code::S2001, argument.name.span,
                              fmt::format("`{}` is given twice", name)};
        }
        given.push_back(name);
    }
    return std::nullopt;
}

bool is_trailing_closure(ast::Argument const& argument, ast::List<ast::Argument> all)
{
    return &argument == &all.back() && argument.value &&
           argument.value->kind == ast::ExprKind::closure;
}

} // namespace janus::semantics
