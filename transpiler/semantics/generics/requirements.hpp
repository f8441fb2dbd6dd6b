//! Requirements: what a piece of code needs of the types that it uses. Plain and generic code have
//! the same ones. Those of generic code mention its type parameters, so they are checked again for
//! each instance.
#pragma once

#include "semantics/environment/environment.hpp"

#include <string_view>
#include <variant>
#include <vector>

namespace janus::semantics {

/// Each need is about one type, unless its comment names more.
namespace need {

struct ZeroValue {
    std::string_view variable; // the variable that has no initial value; empty for list elements
};
struct Sendable {
    bool is_in_error = false; // the type is that of a field of an error
};
/// A copy of an argument of the type can be used on the blocking pool while its caller's strand
/// keeps running.
struct BlockingArgument {};
/// An argument of the type can reach the node on which its actor starts.
struct RemoteArgument {
    Actor const* actor = nullptr;
    Local const* parameter = nullptr;
};
struct Storable {
    bool may_be_transient = false; // `@transient` would lift the requirement
    bool is_key = false;           // the type is a grain's key, so its encoding must never change
    bool is_session = false;       // the type is that of a `Session.Replicated` field
    bool is_in_name = false;       // the type's name is a part of a grain's stored name
};
/// Two values of the type, which is a grain's key, are equal exactly if their encodings are.
struct CanonicalKey {};
/// The stored form of the type, which is a table's key, sorts as its values do.
struct TableKey {};
/// The type's range includes a literal.
struct FitsLiteral {
    Integer const* literal = nullptr;
};
/// An operator on a `T: Numeric` is defined for integers only.
struct IntegerOperand {
    std::string_view operation;
};
struct Printable {
    std::string_view format; // of `{value:format}`; empty if there is none
};
struct JsonEncodable {};
struct JsonDecodable {};
struct SqlValue {};
struct SqlRow {};
/// The type is on the error side of a `T ! E`.
struct ErrorType {};
/// A value of the type is dropped, so it should not hold an error.
struct Droppable {};
/// The first type implements the second, a trait.
struct Bound {
    std::string_view required_by;
};
/// The first type becomes a `&dyn` of the second, so each method of its impl may be called.
struct TraitObject {};
/// The types are `Self`, the trait and the type arguments of the method, which is called.
struct TraitMethod {
    Function const* method = nullptr;
};
/// A generic definition is used with these types, in the order of `Definition::parameters`.
struct Instance {
    Entity const* generic = nullptr;
};
/// A method is called on a value of the type that cannot be changed. For a method of a trait, the
/// second type is the trait.
struct UnchangedReceiver {
    Function const* method = nullptr;
    Expr const* receiver = nullptr;
};

} // namespace need

using Need = std::variant<need::ZeroValue, need::Sendable, need::RemoteArgument, need::Storable,
                          need::CanonicalKey, need::FitsLiteral, need::IntegerOperand,
                          need::Printable, need::JsonEncodable, need::JsonDecodable, need::SqlValue,
                          need::SqlRow, need::ErrorType, need::Droppable, need::Bound,
                          need::TraitObject, need::TraitMethod, need::Instance,
                          need::UnchangedReceiver, need::BlockingArgument, need::TableKey>;

struct Requirement {
    Need need;
    std::vector<TypeRef> types;
    Span span; // of the code that has the need
};

/// A function, type, actor, supervisor or module-level variable, with all that it requires.
struct Definition {
    Entity const* entity = nullptr;
    std::vector<TypeRef> parameters;
    std::vector<Requirement> requirements;
};

/// Returns the requirements of a declaration. Returns nothing for a method of a trait, and for a
/// declaration of the prelude that is not generic. `dropped` includes the values that it drops.
std::optional<Definition> collect_requirements(Environment& environment, Owner owner,
                                               std::span<DroppedValue const> dropped);

/// Returns the requirement that `function` is used with `own` as its own type arguments and, if it
/// is a method, with `owner` as `Self`.
Requirement instance_of(Function const& function, TypeRef owner, std::span<TypeRef const> own,
                        Span span);

} // namespace janus::semantics
