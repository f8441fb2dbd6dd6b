// Decides which traits a type satisfies, and which methods it has.

#include "semantics/environment/traits.hpp"

#include "semantics/program/report.hpp"
#include "semantics/program/value_parts.hpp"

#include <array>

namespace janus::semantics {

bool is_error_type(TypeRef type)
{
    return type->kind == TypeKind::open_error ||
           (type->kind == TypeKind::variants && type->variants->kind == VariantsKind::error);
}

Substitution bind_generics(std::vector<TypeParameter> const& generics,
                           std::span<TypeRef const> arguments)
{
    Substitution bound;
    for (std::size_t at = 0; at < std::min(generics.size(), arguments.size()); ++at) {
        bound[generics[at].type->number] = arguments[at];
    }
    return bound;
}

// -- satisfying a trait

bool implies(Trait const& trait, Trait const& wanted)
{
    return &trait == &wanted || std::ranges::any_of(trait.supertraits, [&](TypeRef super) {
        return implies(*super->trait, wanted);
    });
}

namespace {

bool has_bound(TypeRef parameter, Trait const* wanted)
{
    return std::ranges::any_of(parameter->bounds,
                               [&](TypeRef bound) { return implies(*bound->trait, *wanted); });
}

/// Finds `wanted` among `trait` and its supertraits. Returns it with its type arguments, or null.
TypeRef seen_as(TypeTable& types, TypeRef trait, Trait const& wanted)
{
    if (trait->trait == &wanted) {
        return trait;
    }
    Substitution const arguments = trait_arguments(trait);
    for (TypeRef const super : trait->trait->supertraits) {
        if (TypeRef const found = seen_as(types, substitute(types, super, arguments), wanted)) {
            return found;
        }
    }
    return nullptr;
}

/// Returns whether an impl for `pattern`, such as `Box[T]`, may apply to `type`.
bool may_apply(TypeRef pattern, TypeRef type)
{
    if (pattern == type || pattern->kind == TypeKind::parameter ||
        type->kind == TypeKind::variable) {
        return true;
    }
    if (pattern->kind != type->kind || pattern->structure != type->structure ||
        pattern->variants != type->variants || pattern->number != type->number ||
        pattern->arguments.size() != type->arguments.size()) {
        return false;
    }
    return std::ranges::equal(pattern->arguments, type->arguments, may_apply);
}

/// Returns whether `type` has an impl of the built-in `trait`, even one that has errors.
bool implements_itself(Environment const& environment, TypeRef type, Trait const* trait)
{
    auto const& broken = environment.broken_impls;
    return own_operation(environment, type, trait) ||
           std::ranges::any_of(broken, [&](Impl const* impl) {
               return impl->trait == trait && impl->type->structure == type->structure &&
                      impl->type->variants == type->variants;
           });
}

/// The state of a search through the parts of a value.
struct Seen {
    std::vector<TypeRef> types;
    /// True inside the declared fields of a type. A type parameter there passes every test, because
    /// the type arguments are tested separately.
    bool declaration = false;
};

/// Returns whether every part of a value passes the test. A recursive type is visited only once.
template <class Test> bool all_parts(TypeRef type, Test const& test, Seen& seen)
{
    if (std::ranges::find(seen.types, type) != seen.types.end()) {
        return true;
    }
    seen.types.push_back(type);
    for (TypeRef held : held_types(type)) {
        if (!test(held, seen)) {
            return false;
        }
    }
    bool const around = std::exchange(seen.declaration, true);
    auto holds = [&](Field const& field) { return !field.type || test(field.type, seen); };
    auto all = [&](auto const& fields) { return std::ranges::all_of(fields, holds); };
    bool fits = true;
    if (type->kind == TypeKind::structure) {
        fits = all(type->structure->fields);
    }
    if (type->kind == TypeKind::variants) {
        fits = std::ranges::all_of(type->variants->cases,
                                   [&](Case const& case_) { return all(case_.fields); });
    }
    seen.declaration = around;
    return fits;
}

bool equal_values(Environment const& environment, TypeRef type, Seen& seen)
{
    if (implements_itself(environment, type, environment.builtins.eq)) {
        return true;
    }
    switch (type->kind) {
    case TypeKind::extern_type:
        return type->extern_type->is_handle();
    case TypeKind::function:
    case TypeKind::supervisor_ref:
    case TypeKind::dyn:
    case TypeKind::range:
        return false;
    case TypeKind::parameter:
        return seen.declaration || has_bound(type, environment.builtins.eq) ||
               has_bound(type, environment.builtins.numeric);
    case TypeKind::structure:
        if (type->structure == environment.builtins.actor_ref ||
            type->structure == environment.builtins.grain_ref) {
            return true;
        }
        if (type->structure == environment.builtins.reply ||
            type->structure == environment.builtins.timer) {
            return false;
        }
        break;
    default:
        break;
    }
    return all_parts(
        type, [&](TypeRef part, Seen& inner) { return equal_values(environment, part, inner); },
        seen);
}

bool ordered(Environment const& environment, TypeRef type)
{
    if (is_numeric(type) || type->kind == TypeKind::character || type->kind == TypeKind::boolean) {
        return true;
    }
    if (type->kind == TypeKind::parameter) {
        return has_bound(type, environment.builtins.ord) ||
               has_bound(type, environment.builtins.numeric);
    }
    if (type->kind == TypeKind::tuple) {
        return std::ranges::all_of(type->arguments,
                                   [&](TypeRef part) { return ordered(environment, part); });
    }
    if (implements_itself(environment, type, environment.builtins.ord)) {
        return true;
    }
    if (Impl const* const impl = derived_order(environment, type)) {
        return std::ranges::equal(
            impl->type->arguments, type->arguments, [&](TypeRef parameter, TypeRef argument) {
                return !ordered(environment, parameter) || ordered(environment, argument);
            });
    }
    if (type->kind == TypeKind::unique || type->kind == TypeKind::option ||
        type->structure == environment.builtins.list) {
        return ordered(environment, type->arguments[0]);
    }
    if (type->kind == TypeKind::variants) {
        return type->variants->payload_free && !is_flags(type);
    }
    if (type->kind == TypeKind::structure) {
        Builtins const& known = environment.builtins;
        return type->structure == known.string || type->structure == known.bytes ||
               type->structure == known.timestamp || type->structure == known.duration;
    }
    return false;
}

/// Equal values must have equal hashes, so a type with its own `eq` needs its own `hash`.
bool hashable(Environment const& environment, TypeRef type, Seen& seen)
{
    if (implements_itself(environment, type, environment.builtins.hash)) {
        return true;
    }
    if (own_operation(environment, type, environment.builtins.eq)) {
        return false;
    }
    if (type->kind == TypeKind::parameter) {
        return seen.declaration || has_bound(type, environment.builtins.hash);
    }
    if (type->kind == TypeKind::structure && type->structure->builtin) {
        Builtins const& known = environment.builtins;
        if (type->structure == known.actor_ref || type->structure == known.grain_ref) {
            return true;
        }
        bool const value = type->structure == known.string || type->structure == known.bytes ||
                           type->structure == known.list || type->structure == known.pid ||
                           type->structure == known.timestamp || type->structure == known.duration;
        if (!value) {
            return false;
        }
    }
    if (type->kind == TypeKind::one_of ||
        (type->kind == TypeKind::variants && type->variants == environment.builtins.exit_reason)) {
        return false;
    }
    Seen equal_seen{{}, seen.declaration};
    return equal_values(environment, type, equal_seen) &&
           all_parts(
               type, [&](TypeRef part, Seen& inner) { return hashable(environment, part, inner); },
               seen);
}

} // namespace

bool satisfies(Environment& environment, TypeRef type, Trait const* trait)
{
    Builtins const& known = environment.builtins;
    Seen seen;
    if (type->kind == TypeKind::error || type->kind == TypeKind::never) {
        return true;
    }
    if (trait == known.eq) {
        return equal_values(environment, type, seen);
    }
    if (trait == known.ord) {
        return ordered(environment, type);
    }
    if (trait == known.hash) {
        return hashable(environment, type, seen);
    }
    if (trait == known.numeric) {
        return is_numeric(type) || (type->kind == TypeKind::parameter && has_bound(type, trait));
    }
    if (trait == known.summable) {
        return type->structure == known.duration || satisfies(environment, type, known.numeric) ||
               (type->kind == TypeKind::parameter && has_bound(type, trait));
    }
    if (trait == known.integral) {
        return is_integer(type) || (type->kind == TypeKind::parameter && has_bound(type, trait));
    }
    if (trait == known.comparison) {
        return type->kind == TypeKind::boolean || type->kind == TypeKind::i64;
    }
    if (trait == known.iterable) {
        return iterable_element(environment, type) != nullptr;
    }
    if (trait == known.display || trait == known.clone) {
        return type->kind != TypeKind::function && type->kind != TypeKind::extern_type &&
               type->kind != TypeKind::dyn;
    }
    if (type->kind == TypeKind::dyn) {
        return implies(*type->trait, *trait);
    }
    if (type->kind == TypeKind::parameter) {
        return has_bound(type, trait);
    }
    return std::ranges::any_of(environment.program.impls, [&](Impl const& impl) {
        return impl.trait && impl.type && implies(*impl.trait, *trait) &&
               may_apply(impl.type, type);
    });
}

bool satisfies(Environment& environment, TypeRef type, TypeRef trait)
{
    if (trait->arguments.empty() || type->kind == TypeKind::error ||
        type->kind == TypeKind::never) {
        return satisfies(environment, type, trait->trait);
    }
    if (trait->trait == environment.builtins.iterable) {
        return iterable_element(environment, type) == trait->arguments[0];
    }
    std::vector<TypeRef> const all = implementations(environment, type, *trait->trait);
    return std::ranges::find(all, trait) != all.end();
}

std::vector<TypeRef> implementations(Environment& environment, TypeRef type, Trait const& trait)
{
    std::vector<TypeRef> all;
    auto const add = [&](TypeRef implemented) {
        TypeRef const found = seen_as(environment.types, implemented, trait);
        if (found && std::ranges::find(all, found) == all.end()) {
            all.push_back(found);
        }
    };
    if (type->kind == TypeKind::dyn) {
        add(type);
    }
    if (type->kind == TypeKind::parameter) {
        std::for_each(type->bounds.begin(), type->bounds.end(), add);
    }
    for (Impl const& impl : environment.program.impls) {
        if (!impl.as_trait || !implies(*impl.trait, trait) || !may_apply(impl.type, type)) {
            continue;
        }
        Substitution arguments;
        bind_parameters(impl.type, type, arguments);
        add(substitute(environment.types, impl.as_trait, arguments));
    }
    return all;
}

std::optional<ImplInstance> find_impl(Environment& environment, TypeRef type, TypeRef trait)
{
    for (Impl const& impl : environment.program.impls) {
        if (impl.trait != trait->trait || !may_apply(impl.type, type)) {
            continue;
        }
        Substitution arguments;
        bind_parameters(impl.type, type, arguments);
        if (substitute(environment.types, impl.type, arguments) == type &&
            substitute(environment.types, impl.as_trait, arguments) == trait) {
            return ImplInstance{&impl, std::move(arguments)};
        }
    }
    return std::nullopt;
}

/// C++ cannot tell `isize` from `i64` or `usize` from `u64`, so they cannot have different impls.
static TypeKind kind_in_cpp(TypeRef type)
{
    return type->kind == TypeKind::isize   ? TypeKind::i64
           : type->kind == TypeKind::usize ? TypeKind::u64
                                           : type->kind;
}

bool types_overlap(TypeRef first, TypeRef second)
{
    if (first == second || first->kind == TypeKind::parameter ||
        second->kind == TypeKind::parameter) {
        return true;
    }
    if (kind_in_cpp(first) != kind_in_cpp(second) || first->structure != second->structure ||
        first->variants != second->variants || first->trait != second->trait ||
        first->extern_type != second->extern_type || first->supervisor != second->supervisor ||
        first->number != second->number || first->flag != second->flag) {
        return false;
    }
    return std::equal(first->arguments.begin(), first->arguments.end(), second->arguments.begin(),
                      second->arguments.end(), types_overlap);
}

// -- methods

static bool has_name(Function const& method, std::string_view name)
{
    return name.empty() || method.name == name;
}

/// Collects the methods of a trait and its supertraits. Built-in traits are skipped, because
/// numbers satisfy them through functions and have no such methods.
static void methods_of_trait(Trait const& trait, std::string_view name,
                             std::vector<Function*>& found)
{
    if (is_built_in(trait)) {
        return;
    }
    for (Function* method : trait.methods) {
        if (has_name(*method, name) && std::ranges::find(found, method) == found.end()) {
            found.push_back(method);
        }
    }
    for (TypeRef const super : trait.supertraits) {
        methods_of_trait(*super->trait, name, found);
    }
}

/// Drops the methods of other instances, such as those of `Box[String]` for a `Box[i64]`, unless no
/// method would remain.
static void keep_applicable(TypeRef type, std::vector<Function*>& methods)
{
    auto const fits = [type](Function const* method) {
        bool const written = method->kind == FunctionKind::method && method->owner &&
                             method->owner->kind == type->kind;
        return !written || may_apply(method->owner, type);
    };
    if (std::ranges::any_of(methods, fits)) {
        std::erase_if(methods, [&](Function const* method) { return !fits(method); });
    }
}

static bool keeps_length(Function const& method)
{
    constexpr std::array<std::string_view, 5> in_place{"sort", "sort_by", "sort_by_key", "reverse",
                                                       "swap"};
    return !method.mutates_self || std::ranges::count(in_place, method.name) != 0;
}

/// Drops the library methods marked `@yields` if the program defines a method of the same name.
static void prefer_own(std::vector<Function*>& methods)
{
    if (std::ranges::count(methods, FunctionKind::method, &Function::kind) != 0) {
        std::erase_if(methods, [](Function const* method) { return method->yields; });
    }
}

std::vector<Function*> methods_of(Environment& environment, TypeRef type, std::string_view name)
{
    std::vector<Function*> const* all = nullptr;
    std::vector<Function*> found;
    switch (type->kind) {
    case TypeKind::structure:
        all = &type->structure->methods;
        break;
    case TypeKind::variants:
        all = &type->variants->methods;
        break;
    case TypeKind::array:
    case TypeKind::slice:
        // Arrays and slices have the list methods that do not change the length.
        for (Function* method : environment.builtins.list->methods) {
            if (has_name(*method, name) && keeps_length(*method)) {
                found.push_back(method);
            }
        }
        break;
    case TypeKind::option:
        all = &environment.builtins.option->methods;
        break;
    case TypeKind::result:
        all = &environment.builtins.result->methods;
        break;
    case TypeKind::range:
        all = &environment.builtins.range->methods;
        break;
    case TypeKind::parameter:
        for (TypeRef const bound : type->bounds) {
            methods_of_trait(*bound->trait, name, found);
        }
        return found;
    case TypeKind::dyn:
        methods_of_trait(*type->trait, name, found);
        return found;
    default:
        break;
    }

    auto add = [&](std::vector<Function*> const& others) {
        for (Function* method : others) {
            if (has_name(*method, name)) {
                found.push_back(method);
            }
        }
    };
    if (all) {
        add(*all);
    }
    if (auto others = environment.other_methods.find(type);
        others != environment.other_methods.end()) {
        add(others->second);
    }
    // Add the methods of generic impls, such as `impl[T] … for ?T`.
    for (auto const& [pattern, others] : environment.other_methods) {
        if (pattern != type && pattern->kind != TypeKind::parameter && may_apply(pattern, type)) {
            add(others);
        }
    }
    bool const has_list_methods = type->kind == TypeKind::array || type->kind == TypeKind::slice;
    keep_applicable(has_list_methods ? environment.list(type->arguments[0]) : type, found);
    if (!name.empty()) {
        prefer_own(found);
    }
    return found;
}

// -- element types

TypeRef element_type(Environment& environment, TypeRef type)
{
    if (type->kind == TypeKind::range || type->kind == TypeKind::array ||
        type->kind == TypeKind::slice) {
        return type->arguments[0];
    }
    if (type->kind != TypeKind::structure) {
        return nullptr;
    }
    Builtins const& known = environment.builtins;
    if (is_map(type)) {
        return environment.types.composite(TypeKind::tuple,
                                           {type->arguments[0], type->arguments[1]});
    }
    if (type->structure == known.bytes) {
        return environment.scalar(TypeKind::u8);
    }
    std::array const collections{known.list, known.range, known.iter,
                                 known.set,  known.deque, known.priority_queue};
    return std::ranges::count(collections, type->structure) != 0 ? type->arguments[0] : nullptr;
}

TypeRef iterable_element(Environment& environment, TypeRef type)
{
    return type->kind == TypeKind::option ? type->arguments[0] : element_type(environment, type);
}

// -- built-in traits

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

/// Returns the module that declares the type, or null for a built-in type.
static Module const* declaring_module(TypeRef type)
{
    if (type->kind == TypeKind::structure) {
        return type->structure->module;
    }
    if (type->kind == TypeKind::variants) {
        return type->variants->module;
    }
    return nullptr;
}

static bool declares(Module const* module, TypeRef type)
{
    if (type->kind != TypeKind::unique) {
        return declaring_module(type) == module;
    }
    return module && std::ranges::any_of(module->declarations, [type](Declaration const& one) {
               return one.unique && one.unique->number == type->number;
           });
}

/// Returns a type parameter that is written twice in `type`, or null.
static TypeRef repeated_parameter(TypeRef type, std::set<TypeRef>& seen)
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
static bool check_type_arguments(Environment& environment, Impl const& impl, Span span)
{
    std::string_view const trait = impl.trait->name;
    auto const open = [](TypeRef part) { return part->kind == TypeKind::parameter; };
    if (impl.type->kind != TypeKind::unique && !std::ranges::all_of(impl.type->arguments, open)) {
        std::string const name(impl.type->structure ? impl.type->structure->name
                                                    : impl.type->variants->name);
        environment.report(diagnostic(Code::S2001, span,
                                      "`{}` must be implemented for all type arguments of `{}`",
                                      trait, name)
                               .suggest(fmt::format("write `impl[T] {} for {}[T]`", trait, name)));
        return false;
    }
    std::set<TypeRef> seen;
    if (TypeRef const repeated = repeated_parameter(impl.type, seen)) {
        environment.report(diagnostic(Code::S2001, span,
                                      "an `impl` of `{}` cannot use `{}` for two type arguments",
                                      trait, to_string(repeated))
                               .suggest("give each type argument a type parameter of its own"));
        return false;
    }
    return true;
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
            diagnostic(Code::S0008, span,
                       "cannot implement `{}` for `{}`, which this program does not declare", trait,
                       type)
                .suggest(fmt::format("declare a type of your own: `type Name = unique {}`", type)));
        return false;
    }
    if (!declares(module, impl.type)) {
        auto problem =
            diagnostic(Code::S0008, span,
                       "`{}` can only be implemented for `{}` in the file that declares the type",
                       trait, type);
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

// -- trait objects

static bool mentions(TypeRef type, TypeRef wanted)
{
    return type && (type == wanted || std::ranges::any_of(type->arguments, [&](TypeRef part) {
                        return mentions(part, wanted);
                    }));
}

static void add_dynamic_methods(Trait const& trait, std::vector<Function*>& all)
{
    if (is_built_in(trait)) { // A type can satisfy a built-in trait without having its methods.
        return;
    }
    for (TypeRef const super : trait.supertraits) {
        add_dynamic_methods(*super->trait, all);
    }
    for (Function* method : trait.methods) {
        bool const known = std::ranges::find(all, method) != all.end();
        if (!known && is_dynamic(*method)) {
            all.push_back(method);
        }
    }
}

bool is_dynamic(Function const& method)
{
    if (method.is_static || !method.generics.empty() || mentions(method.result, method.owner)) {
        return false;
    }
    return std::ranges::none_of(method.parameters, [&](Local const* parameter) {
        return !parameter->self && mentions(parameter->type, method.owner);
    });
}

std::vector<Function*> dynamic_methods(Trait const& trait)
{
    std::vector<Function*> all;
    add_dynamic_methods(trait, all);
    return all;
}

bool has_waiting_methods(TypeRef type)
{
    return type->kind == TypeKind::dyn &&
           std::ranges::any_of(dynamic_methods(*type->trait), &Function::suspends);
}

} // namespace janus::semantics
