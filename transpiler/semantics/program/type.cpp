// Classifies and formats types, interns them, and substitutes their type parameters.

#include "semantics/program/type.hpp"

#include "semantics/program/program.hpp"

#include <fmt/format.h>

namespace janus::semantics {

// -- properties

bool is_integer(TypeRef type)
{
    return type->kind <= TypeKind::usize;
}

bool is_signed_integer(TypeRef type)
{
    return type->kind <= TypeKind::i128 || type->kind == TypeKind::isize;
}

bool is_float(TypeRef type)
{
    return type->kind == TypeKind::f32 || type->kind == TypeKind::f64;
}

int integer_bits(TypeRef type)
{
    switch (type->kind) {
    case TypeKind::i8:
    case TypeKind::u8:
        return 8;
    case TypeKind::i16:
    case TypeKind::u16:
        return 16;
    case TypeKind::i32:
    case TypeKind::u32:
        return 32;
    case TypeKind::i64:
    case TypeKind::u64:
    case TypeKind::isize:
    case TypeKind::usize:
        return 64;
    case TypeKind::i128:
    case TypeKind::u128:
        return 128;
    default:
        return 0;
    }
}

static bool implies_numeric(TypeRef bound)
{
    Trait const& trait = *bound->trait;
    return (!trait.module && trait.name == "Numeric") ||
           std::ranges::any_of(trait.supertraits, implies_numeric);
}

bool is_any_number(TypeRef type)
{
    return type->kind == TypeKind::parameter && std::ranges::any_of(type->bounds, implies_numeric);
}

std::span<TypeRef const> held_types(TypeRef type)
{
    return type->kind == TypeKind::unique ? type->arguments.first(1) : type->arguments;
}

// -- formatting

namespace {

std::string_view scalar_name(TypeKind kind)
{
    constexpr std::string_view names[] = {"i8",  "i16", "i32",  "i64",  "i128",  "u8",
                                          "u16", "u32", "u64",  "u128", "isize", "usize",
                                          "f32", "f64", "bool", "char", "void",  "never"};
    static_assert(std::size(names) == static_cast<std::size_t>(TypeKind::never) + 1);
    if (kind <= TypeKind::never) {
        return names[static_cast<std::size_t>(kind)];
    }
    return kind == TypeKind::open_error ? "Error" : "_"; // a variable, or erroneous code
}

/// Formats the types with the separator between them.
std::string joined(std::span<TypeRef const> types, std::string_view separator)
{
    std::string text;
    for (TypeRef type : types) {
        if (!text.empty()) {
            text += separator;
        }
        text += to_string(type);
    }
    return text;
}

std::string with_arguments(std::string_view name, std::span<TypeRef const> arguments)
{
    std::string text{name};
    if (!arguments.empty()) {
        text += fmt::format("[{}]", joined(arguments, ", "));
    }
    return text;
}

/// Formats the type, in parentheses if it would otherwise be ambiguous inside another type.
std::string enclosed(TypeRef type, bool function_too)
{
    bool loose = type->kind == TypeKind::result || type->kind == TypeKind::one_of ||
                 (function_too && type->kind == TypeKind::function);
    return loose ? fmt::format("({})", to_string(type)) : to_string(type);
}

std::string function_text(Type const& type)
{
    if (type.arguments.empty()) {
        return "fn()";
    }
    auto parameters = type.arguments.first(type.arguments.size() - 1);
    return fmt::format("{}{}) -> {}", type.flag ? "async fn(" : "fn(", joined(parameters, ", "),
                       to_string(type.arguments.back()));
}

std::string reference_text(Type const& type)
{
    TypeRef inner = type.arguments[0];
    if (inner->kind == TypeKind::dyn) { // a trait object prints its own `&`
        return to_string(inner);
    }
    return (type.flag ? "&mut " : "&") + enclosed(inner, /*function_too=*/true);
}

std::string anonymous_struct_text(TypeRef type)
{
    std::string fields;
    for (std::size_t at = 0; at < type->arguments.size(); ++at) {
        fields += fmt::format("{} {}: {}", at == 0 ? "" : ",", type->structure->fields[at].name,
                              to_string(type->arguments[at]));
    }
    return fmt::format("{{{} }}", fields);
}

std::string composite_text(Type const& type)
{
    switch (type.kind) {
    case TypeKind::option:
        return "?" + enclosed(type.arguments[0], /*function_too=*/true);
    case TypeKind::result:
        return fmt::format("{} ! {}", enclosed(type.arguments[0], /*function_too=*/true),
                           enclosed(type.arguments[1], /*function_too=*/true));
    case TypeKind::tuple:
        return fmt::format("({})", joined(type.arguments, ", "));
    case TypeKind::array:
        return fmt::format("[{}]{}", type.number,
                           enclosed(type.arguments[0], /*function_too=*/true));
    case TypeKind::slice:
        return "[]" + enclosed(type.arguments[0], /*function_too=*/true);
    case TypeKind::function:
        return function_text(type);
    case TypeKind::one_of:
        return joined(type.arguments, " | ");
    case TypeKind::reference:
        return reference_text(type);
    case TypeKind::dyn:
        return "&dyn " + trait_name(&type);
    case TypeKind::range:
        return with_arguments("Range", type.arguments);
    default:
        return std::string{scalar_name(type.kind)};
    }
}

} // namespace

std::string to_string(TypeRef type)
{
    switch (type->kind) {
    case TypeKind::structure:
        if (type->structure->builtin && type->structure->name == "List" &&
            type->arguments.size() == 1) {
            return fmt::format("[{}]", to_string(type->arguments[0]));
        }
        if (is_anonymous_struct(type)) {
            return anonymous_struct_text(type);
        }
        return type->structure->implied ? std::string{type->structure->name}
                                        : with_arguments(type->structure->name, type->arguments);
    case TypeKind::variants:
        return with_arguments(type->variants->name, type->arguments);
    case TypeKind::supervisor_ref:
        return std::string{type->supervisor->name};
    case TypeKind::extern_type:
        return std::string{type->extern_type->name};
    case TypeKind::parameter:
        return type->flag ? "untyped" : std::string{type->name};
    case TypeKind::unique:
        return with_arguments(type->name, type->arguments.subspan(1));
    default:
        return composite_text(*type);
    }
}

std::string trait_name(TypeRef trait)
{
    return with_arguments(trait->trait->name, trait->arguments);
}

// -- the table

namespace {

/// Adds a value to a hash. The factor is 2^64 divided by the golden ratio, as in Fibonacci hashing.
void mix(std::size_t& hash, std::size_t value)
{
    hash = (hash ^ value) * 0x9E3779B97F4A7C15;
    hash ^= hash >> 32;
}

template <class T> std::size_t address(T const* pointer)
{
    return reinterpret_cast<std::uintptr_t>(pointer);
}

/// Returns whether `number` alone identifies the type. Its name and bounds are not unique.
bool is_numbered(Type const& type)
{
    return type.kind == TypeKind::parameter;
}

} // namespace

std::size_t TypeTable::Hash::operator()(Type const* type) const
{
    std::size_t hash = static_cast<std::size_t>(type->kind);
    mix(hash, type->number);
    if (is_numbered(*type)) {
        return hash;
    }
    mix(hash, address(type->structure) ^ address(type->variants) ^ address(type->trait) ^
                  address(type->supervisor) ^ address(type->extern_type));
    for (TypeRef argument : type->arguments) {
        mix(hash, address(argument));
    }
    return hash;
}

bool TypeTable::Same::operator()(Type const* left, Type const* right) const
{
    if (left->kind != right->kind || left->number != right->number) {
        return false;
    }
    return is_numbered(*left) ||
           (left->flag == right->flag && left->structure == right->structure &&
            left->variants == right->variants && left->trait == right->trait &&
            left->supervisor == right->supervisor && left->extern_type == right->extern_type &&
            std::equal(left->arguments.begin(), left->arguments.end(), right->arguments.begin(),
                       right->arguments.end()));
}

TypeTable::TypeTable()
{
    for (std::size_t at = 0; at <= static_cast<std::size_t>(TypeKind::never); ++at) {
        scalars_[at] = intern({.kind = static_cast<TypeKind>(at)});
    }
    for (TypeKind const kind : {TypeKind::open_error, TypeKind::error}) {
        scalars_[static_cast<std::size_t>(kind)] = intern({.kind = kind});
    }
}

TypeRef TypeTable::intern(Type const& type)
{
    if (auto found = interned_.find(&type); found != interned_.end()) {
        return *found;
    }
    Type& stored = types_.emplace_back(type);
    if (!type.arguments.empty()) {
        stored.arguments =
            argument_lists_.emplace_back(type.arguments.begin(), type.arguments.end());
    }
    if (!type.bounds.empty()) {
        stored.bounds = argument_lists_.emplace_back(type.bounds.begin(), type.bounds.end());
    }
    stored.open =
        type.kind == TypeKind::variable || type.kind == TypeKind::parameter ||
        std::ranges::any_of(type.arguments, [](TypeRef argument) { return argument->open; });
    interned_.insert(&stored);
    return &stored;
}

TypeRef TypeTable::structure(Struct* structure, std::vector<TypeRef> arguments)
{
    return intern({.kind = TypeKind::structure, .arguments = arguments, .structure = structure});
}

TypeRef TypeTable::variants(Variants* variants, std::vector<TypeRef> arguments)
{
    return intern({.kind = TypeKind::variants, .arguments = arguments, .variants = variants});
}

TypeRef TypeTable::composite(TypeKind kind, std::vector<TypeRef> arguments, bool flag)
{
    if (kind == TypeKind::one_of) { // Sort, so that `A | B` and `B | A` are the same type.
        std::sort(arguments.begin(), arguments.end(),
                  [](TypeRef left, TypeRef right) { return to_string(left) < to_string(right); });
    }
    return intern({.kind = kind, .arguments = arguments, .flag = flag});
}

TypeRef TypeTable::array(TypeRef element, std::uint64_t length)
{
    return intern({.kind = TypeKind::array, .arguments = {&element, 1}, .number = length});
}

TypeRef TypeTable::dyn(Trait* trait, std::vector<TypeRef> arguments)
{
    return intern({.kind = TypeKind::dyn, .arguments = arguments, .trait = trait});
}

TypeRef TypeTable::supervisor_ref(Supervisor* supervisor)
{
    return intern({.kind = TypeKind::supervisor_ref, .supervisor = supervisor});
}

TypeRef TypeTable::extern_type(ExternType* extern_type)
{
    return intern({.kind = TypeKind::extern_type, .extern_type = extern_type});
}

TypeRef TypeTable::parameter(std::string_view name, std::uint64_t identity,
                             std::vector<TypeRef> bounds, bool implicit)
{
    return intern({.kind = TypeKind::parameter,
                   .name = name,
                   .number = identity,
                   .flag = implicit,
                   .bounds = bounds});
}

void TypeTable::add_bounds(TypeRef parameter, std::vector<TypeRef> bounds)
{
    if (!bounds.empty()) {
        bounds.insert(bounds.end(), parameter->bounds.begin(), parameter->bounds.end());
        // A parameter is interned by its identity alone.
        const_cast<Type*>(parameter)->bounds = argument_lists_.emplace_back(std::move(bounds));
    }
}

TypeRef TypeTable::unique(std::string_view name, std::uint64_t identity,
                          std::vector<TypeRef> arguments)
{
    return intern(
        {.kind = TypeKind::unique, .arguments = arguments, .name = name, .number = identity});
}

TypeRef TypeTable::variable(std::uint64_t identity)
{
    return intern({.kind = TypeKind::variable, .number = identity});
}

// -- substitution

TypeRef rebuild_arguments(TypeTable& types, TypeRef type,
                          std::function<TypeRef(TypeRef)> const& rebuild)
{
    if (type->arguments.empty()) {
        return type;
    }
    std::vector<TypeRef> arguments;
    arguments.reserve(type->arguments.size());
    bool changed = false;
    for (TypeRef argument : type->arguments) {
        arguments.push_back(rebuild(argument));
        changed = changed || arguments.back() != argument;
    }
    if (!changed) {
        return type;
    }
    switch (type->kind) {
    case TypeKind::structure:
        return types.structure(type->structure, std::move(arguments));
    case TypeKind::variants:
        return types.variants(type->variants, std::move(arguments));
    case TypeKind::array:
        return types.array(arguments[0], type->number);
    case TypeKind::dyn:
        return types.dyn(type->trait, std::move(arguments));
    case TypeKind::unique:
        return types.unique(type->name, type->number, std::move(arguments));
    default:
        return types.composite(type->kind, std::move(arguments), type->flag);
    }
}

Substitution trait_arguments(TypeRef trait)
{
    return substitution_for(trait->trait->generics, trait->arguments);
}

TypeRef substitute(TypeTable& types, TypeRef type, Substitution const& substitution)
{
    if (!type->open || substitution.empty()) {
        return type;
    }
    if (type->kind == TypeKind::parameter) {
        auto const found = substitution.find(type->number);
        return found == substitution.end() ? type : found->second;
    }
    return rebuild_arguments(types, type,
                             [&](TypeRef part) { return substitute(types, part, substitution); });
}

void bind_parameters(TypeRef pattern, TypeRef type, Substitution& found)
{
    if (pattern->kind == TypeKind::parameter) {
        found.emplace(pattern->number, type);
    }
    for (std::size_t at = 0; at < pattern->arguments.size() && at < type->arguments.size(); ++at) {
        bind_parameters(pattern->arguments[at], type->arguments[at], found);
    }
}

void collect_parameters(TypeRef type, std::vector<TypeRef>& found)
{
    if (!type || !type->open) {
        return;
    }
    if (type->kind == TypeKind::parameter && std::ranges::count(found, type) == 0) {
        found.push_back(type);
    }
    for (TypeRef const argument : type->arguments) {
        collect_parameters(argument, found);
    }
}

} // namespace janus::semantics
