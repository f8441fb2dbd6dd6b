#include "semantics/environment/built_in_traits.hpp"

#include "semantics/program/value_parts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string>

namespace janus::semantics {

bool is_built_in(Trait const& trait)
{
    return !trait.module;
}

Function const* own_operation(Environment const& environment, TypeRef type, Trait const* trait)
{
    auto const among = [trait](std::vector<Function*> const& methods) -> Function const* {
        auto const found = std::ranges::find(methods, trait, &Function::implements);
        return found == methods.end() ? nullptr : *found;
    };
    if (type->kind == TypeKind::structure) {
        return among(type->structure->methods);
    }
    if (type->kind == TypeKind::variants) {
        return among(type->variants->methods);
    }
    if (type->kind != TypeKind::unique) {
        return nullptr;
    }
    // An impl for `Id[T]` applies to `Id[User]`, but not the other way round.
    for (auto const& [owner, methods] : environment.other_methods) {
        if (owner->kind == TypeKind::unique && (owner->open || !type->open) &&
            may_be_same(owner, type) && among(methods)) {
            return among(methods);
        }
    }
    return nullptr;
}

namespace {

/// Returns the module that declares the type, or null for a built-in type.
Module const* declaring_module(TypeRef type)
{
    if (type->kind == TypeKind::structure) {
        return type->structure->module;
    }
    if (type->kind == TypeKind::variants) {
        return type->variants->module;
    }
    return nullptr;
}

bool declares(Module const* module, TypeRef type)
{
    if (type->kind != TypeKind::unique) {
        return declaring_module(type) == module;
    }
    return module && std::ranges::any_of(module->declarations, [type](Declaration const& one) {
               return one.unique && one.unique->number == type->number;
           });
}

/// Returns a type parameter that is written twice in `type`, or null.
TypeRef repeated_parameter(TypeRef type, std::set<TypeRef>& seen)
{
    if (type->kind == TypeKind::parameter) {
        return seen.insert(type).second ? nullptr : type;
    }
    // The first argument of a unique type is the underlying type, which is not written.
    for (TypeRef const argument : type->arguments.subspan(type->kind == TypeKind::unique ? 1 : 0)) {
        if (TypeRef const repeated = repeated_parameter(argument, seen)) {
            return repeated;
        }
    }
    return nullptr;
}

/// Checks that the impl applies wherever `own_operation` finds it.
bool check_type_arguments(Environment& environment, Impl const& impl, Span span)
{
    std::string_view const trait = impl.trait->name;
    auto const open = [](TypeRef part) { return part->kind == TypeKind::parameter; };
    if (impl.type->kind != TypeKind::unique &&
        !std::all_of(impl.type->arguments.begin(), impl.type->arguments.end(), open)) {
        std::string const name(impl.type->structure ? impl.type->structure->name
                                                    : impl.type->variants->name);
        environment.report(Diagnostic{
            Code::S2001, span,
            fmt::format("`{}` must be implemented for all type arguments of `{}`", trait, name)}
                               .suggest(fmt::format("write `impl[T] {} for {}[T]`", trait, name)));
        return false;
    }
    std::set<TypeRef> seen;
    if (TypeRef const repeated = repeated_parameter(impl.type, seen)) {
        environment.report(
            Diagnostic{Code::S2001, span,
                       fmt::format("an `impl` of `{}` cannot use `{}` for two type arguments",
                                   trait, to_string(repeated))}
                .suggest("give each type argument a type parameter of its own"));
        return false;
    }
    return true;
}

} // namespace

bool implements_itself(Environment const& environment, TypeRef type, Trait const* trait)
{
    auto const& broken = environment.broken_impls;
    return own_operation(environment, type, trait) ||
           std::any_of(broken.begin(), broken.end(), [&](Impl const* impl) {
               return impl->trait == trait && impl->type->structure == type->structure &&
                      impl->type->variants == type->variants;
           });
}

std::string missing_impl(Environment const& environment, TypeRef type, Trait const* trait)
{
    std::string const name = to_string(type);
    if (trait == environment.builtins.comparison) {
        return "return `a < b`, or `compare(a, b)`";
    }
    if (type->kind == TypeKind::parameter) {
        return fmt::format("write `[{0}: {1}]` where `{0}` is declared", name, trait->name);
    }
    if (!declaring_module(type)) {
        return {};
    }
    if (trait == environment.builtins.ord) {
        return fmt::format(
            "write `impl Ord for {0} {{}}` to compare its fields in order, or give that "
            "`impl` a `func compare(self, other: {0}) -> i64`",
            name);
    }
    if (trait == environment.builtins.hash &&
        own_operation(environment, type, environment.builtins.eq)) {
        return fmt::format(
            "`{0}` has its own `eq`, so write `impl Hash for {0}` with `func hash(self) -> i64`",
            name);
    }
    return {};
}

bool check_built_in_impl(Environment& environment, Impl const& impl, Module const* module,
                         Span span)
{
    std::string const trait(impl.trait->name);
    std::string const type = to_string(impl.type);
    bool const is_summable = impl.trait == environment.builtins.summable;
    if (is_summable || implies(*impl.trait, *environment.builtins.numeric)) {
        std::string const rule = is_summable ? "only numbers and durations are `Summable`"
                                             : fmt::format("only numbers are `{}`", trait);
        environment.report(Diagnostic{Code::S0008, span, rule}.suggest(
            "declare your own trait with the methods that you need"));
        return false;
    }
    // C++ looks for these impls only in the namespace of the type.
    bool const is_extern = impl.type->variants && !impl.type->variants->cpp_name.empty();
    bool const own =
        impl.type->kind == TypeKind::unique || (declaring_module(impl.type) && !is_extern);
    if (!own) {
        environment.report(
            Diagnostic{
                Code::S0008, span,
                fmt::format("cannot implement `{}` for `{}`, which this program does not declare",
                            trait, type)}
                .suggest(fmt::format("declare a type of your own: `type Name = unique {}`", type)));
        return false;
    }
    if (!declares(module, impl.type)) {
        Diagnostic problem{
            Code::S0008, span,
            fmt::format("`{}` can only be implemented for `{}` in the file that declares the type",
                        trait, type)};
        if (declaring_module(impl.type)) {
            problem.at(impl.type->structure ? impl.type->structure->span
                                            : impl.type->variants->span,
                       "declared here");
        }
        environment.report(std::move(problem));
        return false;
    }
    return check_type_arguments(environment, impl, span);
}

Impl const* derived_order(Environment const& environment, TypeRef type)
{
    if (!declaring_module(type)) {
        return nullptr;
    }
    auto const found = std::ranges::find_if(environment.program.impls, [&](Impl const& impl) {
        return impl.derives_order && impl.type->structure == type->structure &&
               impl.type->variants == type->variants;
    });
    return found == environment.program.impls.end() ? nullptr : &*found;
}

} // namespace janus::semantics
