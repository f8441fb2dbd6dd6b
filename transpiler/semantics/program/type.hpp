//! The types of a checked program. Types are interned in a TypeTable: equal types are equal
//! pointers. Inference variables exist only while a body is being checked; no type of a finished
//! Program contains one.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <vector>

namespace janus::semantics {

struct Struct;
struct Variants;
struct Trait;
struct Actor;
struct Supervisor;
struct ExternType;

enum class TypeKind : std::uint8_t {
    // Scalar types. `is_integer`, `is_signed_integer` and `to_string` depend on this order.
    i8,
    i16,
    i32,
    i64,
    i128,
    u8,
    u16,
    u32,
    u64,
    u128,
    isize,
    usize,
    f32,
    f64,
    boolean,
    character,
    void_,
    never,
    // Nominal types.
    structure,      // a struct of the program, or of the prelude such as `String` and `List[T]`
    variants,       // enum, union, message, error
    open_error,     // `Error`, which holds any error; also the error type of `!T`
    unique,         // type A[B] = unique T; arguments are T and B
    supervisor_ref, // the result of `spawn Backend(4)`; `supervisor` knows the children
    extern_type,
    // Composite types, whose parts are in `arguments`.
    option,
    result,
    tuple,
    array,
    slice,
    function,
    one_of,
    reference,
    dyn,
    range,
    // A type parameter of a generic declaration.
    parameter,
    // An inference variable, which exists only while a body is being checked.
    variable,
    // The type of erroneous code. It unifies with every type, so that it causes no further errors.
    error,
};

/// A type. Which members are used depends on `kind`; their comments name those kinds.
struct Type {
    TypeKind kind{};
    /// The type arguments. A result has its value and its error, and a function has its parameters
    /// followed by its result.
    std::span<Type const* const> arguments = {};
    Struct* structure = nullptr;
    Variants* variants = nullptr;
    Trait* trait = nullptr; // dyn
    Supervisor* supervisor = nullptr;
    ExternType* extern_type = nullptr;
    std::string_view name = {}; // parameter, unique
    std::uint64_t number = 0;   // array: length; parameter, variable, unique: identity
    bool flag = false;          // function: suspends; reference: mut; parameter: implicit
    std::span<Type const* const> bounds = {}; // parameter: traits, of kind dyn
    bool open = false; // contains a variable or a type parameter; set by `TypeTable`
};

using TypeRef = Type const*;

bool is_integer(TypeRef type);
bool is_signed_integer(TypeRef type);
bool is_float(TypeRef type);
inline bool is_numeric(TypeRef type)
{
    return is_integer(type) || is_float(type);
}
/// Returns whether `type` is a type parameter whose bounds imply `Numeric`.
bool is_any_number(TypeRef type);
inline bool may_be_integer(TypeRef type)
{
    return is_integer(type) || is_any_number(type);
}
int integer_bits(TypeRef type);
/// Returns whether `function` is a function type that takes this parameter by `&mut`.
inline bool borrows(TypeRef function, std::size_t parameter)
{
    return function->kind == TypeKind::function && parameter + 1 < function->arguments.size() &&
           function->arguments[parameter]->kind == TypeKind::reference;
}
/// Returns `T` for `?T`, and any other type unchanged.
inline TypeRef without_option(TypeRef type)
{
    return type->kind == TypeKind::option ? type->arguments[0] : type;
}
/// Returns the type arguments that a value holds. For a `unique` type, that is only the wrapped
/// type.
std::span<TypeRef const> held_types(TypeRef type);
/// Formats the type as the user writes it: `?i64`, `HashMap[String, Bytes]`, `void ! AskError`.
std::string to_string(TypeRef type);
/// Formats a type of kind `dyn` without the `&dyn`, for example as `Container[i64]`.
std::string trait_name(TypeRef trait);

/// Creates and interns the types of one compilation. Every type lives as long as its table.
class TypeTable {
public:
    TypeTable();
    TypeRef scalar(TypeKind kind) const { return scalars_[static_cast<std::size_t>(kind)]; }
    TypeRef structure(Struct* structure, std::vector<TypeRef> arguments = {});
    TypeRef variants(Variants* variants, std::vector<TypeRef> arguments = {});
    TypeRef composite(TypeKind kind, std::vector<TypeRef> arguments, bool flag = false);
    TypeRef mutable_reference(TypeRef to)
    {
        return composite(TypeKind::reference, {to}, /*flag=*/true);
    }
    TypeRef array(TypeRef element, std::uint64_t length);
    /// Returns the type of a trait object. Bounds and impls use it too, for a trait with arguments.
    TypeRef dyn(Trait* trait, std::vector<TypeRef> arguments = {});
    TypeRef supervisor_ref(Supervisor* supervisor);
    TypeRef extern_type(ExternType* type);
    /// Returns a type parameter. It is `implicit` if it stands for the missing type of a parameter.
    TypeRef parameter(std::string_view name, std::uint64_t identity, std::vector<TypeRef> bounds,
                      bool implicit = false);
    /// Adds bounds to a type parameter while its declaration is being read. They may name any
    /// parameter of that declaration.
    void add_bounds(TypeRef parameter, std::vector<TypeRef> bounds);
    /// Returns a `unique` type. `arguments` holds the wrapped type, followed by the type arguments.
    TypeRef unique(std::string_view name, std::uint64_t identity, std::vector<TypeRef> arguments);
    TypeRef variable(std::uint64_t identity);

private:
    TypeRef intern(Type const& type);

    struct Hash {
        std::size_t operator()(Type const* type) const;
    };
    struct Same {
        bool operator()(Type const* left, Type const* right) const;
    };
    std::deque<Type> types_;
    std::deque<std::vector<TypeRef>> argument_lists_;
    std::unordered_set<Type const*, Hash, Same> interned_;
    TypeRef scalars_[64] = {};
};

// -- substituting type arguments

/// Maps the identity of a type parameter, its `Type::number`, to its argument.
using Substitution = std::unordered_map<std::uint64_t, TypeRef>;

/// Returns the type with `rebuild` applied to each of its direct arguments.
TypeRef rebuild_arguments(TypeTable& types, TypeRef type,
                          std::function<TypeRef(TypeRef)> const& rebuild);
/// Returns the substitution for the type parameters of `trait`, a type of kind `dyn`.
Substitution trait_arguments(TypeRef trait);
/// Returns the type with the parameters in `substitution` replaced, at any depth.
TypeRef substitute(TypeTable& types, TypeRef type, Substitution const& substitution);
/// Adds to `found` what the type parameters in `pattern` stand for in `type`, which has its shape.
void bind_parameters(TypeRef pattern, TypeRef type, Substitution& found);
/// Appends the type parameters that occur in `type` and are not in `found` yet, from left to right.
void collect_parameters(TypeRef type, std::vector<TypeRef>& found);

} // namespace janus::semantics
