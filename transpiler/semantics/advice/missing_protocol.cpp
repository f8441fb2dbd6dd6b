#include "semantics/advice/missing_protocol.hpp"

#include "semantics/advice/candidates.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace janus::semantics {

namespace {

/// Returns the case that an arm matches, or an empty name for a literal or a catch-all binding.
ast::Name named_case(ModuleScope const& scope, ast::ReceiveArm const& arm)
{
    auto const* path = ast::get_if<ast::PathPattern>(arm.pattern);
    if (!path) {
        return {};
    }
    ast::Name const name = path->path.back();
    bool const sure = path->leading_dot || path->positional || path->named;
    return sure || (begins_like_type(name.text) && !scope.find(name.text)) ? name : ast::Name{};
}

ast::Name first_case(ModuleScope const& scope, ast::Actor const& actor)
{
    for (ast::ActorMember const& member : actor.members) {
        if (member.receive) {
            for (ast::ReceiveArm const& arm : member.receive->arms) {
                if (ast::Name const name = named_case(scope, arm)) {
                    return name;
                }
            }
        }
    }
    return {};
}

/// Returns the name of a message type that has this case, or an empty string.
std::string_view protocol_with(ModuleScope const& scope, std::string_view name)
{
    Names const found = names_where(scope, [name](Symbol const& symbol) {
        if (symbol.kind != SymbolKind::variants || symbol.variants->kind != VariantsKind::message) {
            return false;
        }
        auto const& cases = symbol.variants->cases;
        return std::any_of(cases.begin(), cases.end(),
                           [name](Case const& one) { return one.name == name; });
    });
    return found.empty() ? std::string_view{} : found.front();
}

} // namespace

bool report_missing_protocol(Environment& environment, ModuleScope const& scope,
                             ast::Actor const& actor)
{
    ast::Name const name = first_case(scope, actor);
    if (!name) {
        return false;
    }
    std::string_view const protocol = protocol_with(scope, name.text);
    Diagnostic problem{Code::S2002, actor.name.span,
                       fmt::format("`{}` does not declare a message type", actor.name.text)};
    problem.at(name.span, "the type of this case is unknown");
    if (protocol.empty()) {
        problem.suggest(
            fmt::format("declare `message {0}Msg {{ {1}, … }}`, and write `implements {0}Msg` here",
                        actor.name.text, name.text));
    } else {
        problem.suggest(fmt::format("write `implements {}` here", protocol));
        if (actor.generics.empty() && actor.clauses.empty()) {
            // The clause follows the name, or the `)` of the parameters.
            Span head = actor.parameters.empty() ? actor.name.span : actor.parameters.back().span;
            head.end += !actor.has_parameters ? 0U : actor.parameters.empty() ? 2U : 1U;
            problem.fix({insert_after(head, fmt::format(" implements {}", protocol))});
        }
    }
    environment.report(std::move(problem));
    return true;
}

} // namespace janus::semantics
