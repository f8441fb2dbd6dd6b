#include "semantics/declare/declarations.hpp"
#include "semantics/environment/traits.hpp"
#include "semantics/program/type.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace janus::semantics {

std::string method_of_impl(Environment& environment, Impl const& impl, Function const& wanted)
{
    Substitution const self{{impl.trait->self->number, impl.type}};
    std::vector<std::string> parameters;
    for (Local const* parameter : wanted.parameters) {
        parameters.push_back(
            parameter->self
                ? std::string(parameter->name)
                : fmt::format("{}: {}", parameter->name,
                              to_string(substitute(environment.types, parameter->type, self))));
    }
    return fmt::format("func {}({}) -> {}", wanted.name, fmt::join(parameters, ", "),
                       to_string(substitute(environment.types, wanted.result, self)));
}

namespace {

/// Reports the problem with a label at the trait's declaration. A built-in trait has no source that
/// the user could read, so its signature is spelled out instead.
void report(Environment& environment, Diagnostic problem, Impl const& impl, Function const& wanted)
{
    if (is_built_in(*impl.trait)) {
        problem.suggest(fmt::format("write `{}`", method_of_impl(environment, impl, wanted)));
    } else {
        problem.at(wanted.span, fmt::format("declared here, in trait `{}`", impl.trait->name));
    }
    environment.report(std::move(problem));
}

} // namespace

void report_missing_method(Environment& environment, Impl const& impl, Function const& wanted,
                           Span span)
{
    if (is_built_in(*impl.trait)) {
        environment.broken_impls.push_back(&impl);
    }
    report(environment,
           Diagnostic{Code::S0010, span,
                      fmt::format("`{}` does not implement `{}` of trait `{}`",
                                  to_string(impl.type), wanted.name, impl.trait->name)}
               .fix({insert_after(span, method_of_impl(environment, impl, wanted))},
                    fmt::format("add the method `{}`", wanted.name)),
           impl, wanted);
}

void check_impl_parameters(Environment& environment, Impl const& impl, ast::Impl const& syntax)
{
    std::vector<TypeRef> used;
    collect_parameters(impl.type, used);
    for (std::size_t at = 0; at < impl.generics.size(); ++at) {
        if (std::ranges::count(used, impl.generics[at].type) == 0) {
            environment.report(
                Diagnostic{Code::S2002, syntax.generics[at].name.span,
                           fmt::format("`{}` does not occur in `{}`, so it cannot be inferred",
                                       impl.generics[at].name, to_string(impl.type))}
                    .suggest("make it a type parameter of the type or of a method"));
        }
    }
}

/// Maps the type parameters of the trait's method to those of `method` in `arguments`. Returns an
/// error message if the two differ in `async` or in their number of type parameters.
static std::optional<std::string> match_head(Function const& method, Function const& wanted,
                                             Substitution& arguments)
{
    if (method.async && !wanted.async) {
        return fmt::format("`{}` is `async` here, but not in its trait", method.name);
    }
    if (method.generics.size() != wanted.generics.size()) {
        return fmt::format("`{}` has {} type parameters here, {} in its trait", method.name,
                           method.generics.size(), wanted.generics.size());
    }
    for (std::size_t at = 0; at < method.generics.size(); ++at) {
        arguments[wanted.generics[at].type->number] = method.generics[at].type;
    }
    return std::nullopt;
}

/// The signatures must agree, because callers see only the trait's declaration.
void compare_with_trait(Environment& environment, Function const& method, Function const& wanted,
                        Impl const& impl)
{
    if (method.is_static != wanted.is_static) {
        bool const alike = method.is_static && !method.parameters.empty() &&
                           edit_distance(method.parameters.front()->name, "self") == 1;
        Diagnostic problem{Code::S2001, alike ? method.parameters.front()->span : method.span,
                           fmt::format("`{}` has {}", method.name,
                                       method.is_static ? "no `self`, but its trait has one"
                                                        : "`self`, but its trait has none")};
        if (alike) {
            problem.suggest("did you mean `self`?", "self");
        }
        return report(environment, std::move(problem), impl, wanted);
    }
    Substitution self = trait_arguments(impl.as_trait);
    self[impl.trait->self->number] = impl.type;
    if (std::optional<std::string> const mismatch = match_head(method, wanted, self)) {
        return report(environment, Diagnostic{Code::S2001, method.span, *mismatch}, impl, wanted);
    }
    auto differs = [&](TypeRef own, TypeRef declared) {
        return own && declared && own->kind != TypeKind::error &&
               declared->kind != TypeKind::error &&
               own != substitute(environment.types, declared, self);
    };
    auto complain = [&](Span span, std::string const& text) {
        report(environment, Diagnostic{Code::S2001, span, text}, impl, wanted);
    };
    if (method.parameters.size() != wanted.parameters.size()) {
        return complain(method.span,
                        fmt::format("`{}` takes {} parameters here, {} in its trait", method.name,
                                    method.parameters.size(), wanted.parameters.size()));
    }
    for (std::size_t at = 0; at < method.parameters.size(); ++at) {
        Local const& own = *method.parameters[at];
        Local const& declared = *wanted.parameters[at];
        if (differs(own.type, declared.type) || own.reference != declared.reference) {
            complain(own.span,
                     fmt::format("parameter `{}` has a different type in the trait", own.name));
        }
    }
    if (differs(method.result, wanted.result)) {
        complain(method.span,
                 fmt::format("`{}` returns `{}` here, but `{}` in its trait", method.name,
                             to_string(method.result),
                             to_string(substitute(environment.types, wanted.result, self))));
    }
}

TypeContext inside_trait(TypeContext context, TypeRef trait)
{
    for (std::size_t at = 0; at < trait->arguments.size(); ++at) {
        context.generics.push_back({trait->trait->generics[at].name, trait->arguments[at]});
    }
    return context;
}

} // namespace janus::semantics
