// Checks the list of grains that `http.api` serves.
#include "semantics/check/calls/function_calls.hpp"

#include "semantics/check/body/parts.hpp"

#include <fmt/format.h>

namespace janus::semantics {

NodeList<Actor*> FunctionCalls::exposed_grains(ast::Expr const* written)
{
    auto const refuse = [this](Span span, std::string problem, std::string help) {
        report(Diagnostic{Code::S8001, span, std::move(problem)}.suggest(std::move(help)));
    };
    char const* const form = "write `http.api(request, [Room, User], identify)`";
    if (written->kind != ast::ExprKind::array ||
        static_cast<ast::Many const*>(written)->elements.empty()) {
        refuse(written->span, "`http.api` needs a list of the names of grains", form);
        return {};
    }
    std::vector<Actor*> grains;
    for (ast::Expr const* const name : static_cast<ast::Many const*>(written)->elements) {
        Symbol const symbol = parts_.lookup.path_symbol(name);
        Actor* const grain = symbol.kind == SymbolKind::actor ? symbol.actor : nullptr;
        if (!symbol && is_error(check(name))) {
            continue;
        }
        if (!grain || !grain->grain) {
            refuse(name->span, "this must be the name of a grain, without a key", form);
        } else if (!grain->options.is_exposed) {
            refuse(name->span, fmt::format("`{}` exposes nothing", grain->name),
                   fmt::format("write `@expose(calls: […], views: […])` before `grain {}`",
                               grain->name));
        } else if (std::ranges::count(grains, grain->name, &Actor::name) != 0) {
            refuse(name->span, fmt::format("two grains are called `{}`", grain->name),
                   "list each grain once, and rename one of two that share a name");
        } else {
            grains.push_back(grain);
        }
    }
    return list(grains);
}

} // namespace janus::semantics
