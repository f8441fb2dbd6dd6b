//! The types of random programs, as the generator sees them. Two types are the same if their names
//! are. Generic code has a single type parameter, which is always called `T`.
#pragma once

#include <memory>
#include <string>
#include <vector>

namespace janus::oracle {

enum class Shape {
    integer,
    boolean,
    string,
    unit,
    record,
    sum,
    option,
    result,
    list,
    map,
    tuple,
    function,
    dyn,
    parameter,
};

struct Type;
using TypePointer = std::shared_ptr<Type const>;
using Types = std::vector<TypePointer>;

struct SumCase {
    std::string name;
    Types payload = {};
    bool positional = true;
};

struct Type {
    Shape shape{};
    /// The type as Janus writes it.
    std::string name;
    /// The fields of a record or a tuple, the content of an option, a result or a list, the key and
    /// the value of a map, or the parameters and then the result of a function.
    Types parts = {};
    std::vector<SumCase> cases = {};
    /// The name of a record or a sum without its type argument.
    std::string declared_name = {};
    /// For an instance of a generic type: the declaration in terms of `T`, and the type argument.
    TypePointer generic = nullptr;
    TypePointer argument = nullptr;
    /// Whether the type implements the trait `Counter` of the shared module.
    bool is_counter = false;
};

TypePointer make_type(Type type);
TypePointer integer_type(std::string name = "i64");
TypePointer boolean_type();
TypePointer string_type();
TypePointer unit_type();
/// Returns `&dyn Counter`.
TypePointer dyn_type();
/// Returns `T`, with or without the bound `Counter`.
TypePointer parameter_type(bool is_counter);
TypePointer option_of(TypePointer const& content);
/// Returns `content ! Oops`.
TypePointer result_of(TypePointer const& content);
TypePointer list_of(TypePointer const& element);
TypePointer map_of(TypePointer const& key, TypePointer const& value);
TypePointer tuple_of(TypePointer const& first, TypePointer const& second);
TypePointer function_of(Types parameters, TypePointer const& result);
/// Returns the generic struct `Cell` of the shared module at the type.
TypePointer cell_of(TypePointer const& argument);
/// Returns the generic enum `Maybe` of the shared module at the type.
TypePointer maybe_of(TypePointer const& argument);
/// Returns the generic record or sum with `argument` for `T`.
TypePointer instantiate(TypePointer const& generic, TypePointer const& argument);
/// Replaces every occurrence of `from` in the type, except in the keys of maps.
TypePointer replace(TypePointer const& type, TypePointer const& from, TypePointer const& to);

inline bool same(TypePointer const& left, TypePointer const& right)
{
    return left->name == right->name;
}
/// Returns whether values of the type can be printed and compared.
bool is_plain(TypePointer const& type);
/// Returns the name of the type, in parentheses if `?` or `!` next to it would be ambiguous.
std::string enclosed_name(TypePointer const& type);
std::string field_name(std::size_t at);
/// Returns the declaration of a record or a sum.
std::string declaration_of(TypePointer const& type);

} // namespace janus::oracle
