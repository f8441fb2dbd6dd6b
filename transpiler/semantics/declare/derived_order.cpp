#include "semantics/declare/derived_order.hpp"

#include "semantics/environment/traits.hpp"
#include "semantics/program/type.hpp"

#include <fmt/format.h>

namespace janus::semantics {

static void check_ordered_fields(Environment& environment, Impl const& impl, Span span)
{
    Trait const* const ord = environment.builtins.ord;
    TypeRef const type = impl.type;
    Substitution arguments;
    for (std::size_t at = 0; TypeParameter const& parameter : type->structure
                                                                  ? type->structure->generics
                                                                  : type->variants->generics) {
        arguments[parameter.type->number] = type->arguments[at++];
    }
    auto const check = [&](auto const& fields) {
        for (Field const& field : fields) {
            TypeRef const part = substitute(environment.types, field.type, arguments);
            if (!satisfies(environment, part, ord)) {
                std::string const help = missing_impl(environment, part, ord);
                environment.report(Diagnostic{
                    Code::S2003, span,
                    fmt::format("the order of `{}` cannot be derived, because `{}` has no order",
                                to_string(type), to_string(part))}
                                       .at(field.span, "the field is declared here")
                                       .suggest(help.empty() ? "write `func compare` in this `impl`"
                                                             : help));
            }
        }
    };
    if (type->structure) {
        return check(type->structure->fields);
    }
    for (Case const& case_ : type->variants->cases) {
        check(case_.fields);
    }
}

void derive_orders(Environment& environment, Declarations const& declarations)
{
    Builtins const& known = environment.builtins;
    std::vector<std::pair<Impl*, Span>> empty;
    for (auto const& declared : declarations.impls) {
        Impl& impl = *declared.entity;
        Span const span = declared.syntax->type->span;
        if (impl.trait && impl.trait == known.ord && declared.syntax->methods.empty() &&
            check_built_in_impl(environment, impl, declared.scope->module, span)) {
            impl.derives_order =
                impl.type->structure || (impl.type->variants && !impl.type->variants->payload_free);
            empty.emplace_back(&impl, span);
        } else if (impl.trait && impl.trait == known.ord && impl.methods.empty()) {
            environment.broken_impls.push_back(&impl);
        }
    }
    for (auto const& [impl, span] : empty) {
        if (own_operation(environment, impl->type, known.eq)) {
            environment.report(Diagnostic{
                Code::S2003, span,
                fmt::format("`{}` has its own `eq`, which a derived order would contradict",
                            to_string(impl->type))}
                                   .suggest("write `func compare` in this `impl`"));
        } else if (impl->derives_order) {
            check_ordered_fields(environment, *impl, span);
        } else if (!satisfies(environment, impl->type, known.ord)) {
            report_missing_method(environment, *impl, *known.ord->methods[0], span);
        }
    }
}

} // namespace janus::semantics
