#include "semantics/advice/untyped_parameters.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace janus::semantics {

namespace {

using diagnostics::Code;
using diagnostics::Diagnostic;

bool is_untyped(Inference const& inference, TypeRef type)
{
    return type->kind == TypeKind::parameter ? type->flag
                                             : inference.is_variable(type, VariableKind::any);
}

} // namespace

std::optional<Diagnostic> report_untyped(Inference& inference, LocalScopes const& scopes,
                                         std::vector<TypeRef> const& used, TypeRef error)
{
    std::vector<Local const*> untyped;
    for (TypeRef const type : used) {
        for (Local const* local : scopes.all()) {
            TypeRef const known = inference.resolve(local->type);
            bool const found = local->kind == LocalKind::parameter &&
                               known == inference.resolve(type) && is_untyped(inference, known) &&
                               std::find(untyped.begin(), untyped.end(), local) == untyped.end();
            if (found) {
                untyped.push_back(local);
            }
        }
    }
    if (untyped.empty()) {
        return std::nullopt;
    }
    std::string names;
    for (Local const* local : untyped) {
        names += fmt::format("{}`{}`", names.empty() ? "" : " and ", local->name);
    }
    Local const& first = *untyped.front();
    bool const closure = inference.resolve(first.type)->kind == TypeKind::variable;
    Diagnostic problem{Code::S2002, first.span,
                       fmt::format("{} {} no type", names, untyped.size() == 1 ? "has" : "have")};
    if (first.name == "self") {
        problem.suggest("move the function into an `impl`, or write `self: T`");
    } else {
        problem.suggest(fmt::format("write `{0}{1}: i64{0}`", closure ? "|" : "", first.name));
    }
    for (Local const* local : untyped) {
        if (TypeRef const type = inference.resolve(local->type); type->kind == TypeKind::variable) {
            inference.bind(type, error);
        }
    }
    return problem;
}

} // namespace janus::semantics
