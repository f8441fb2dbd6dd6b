//! Describes the parts that the values of a type consist of. Pure; any thread.
#pragma once

#include "semantics/program/program.hpp"

#include <functional>
#include <optional>
#include <string>
#include <variant>

namespace janus::semantics {

// -- parts
// Rules that must hold for a whole value, such as having a zero value, search its parts. The type
// arguments of generic types are filled in.

/// A value or one of its parts.
struct ValuePart {
    TypeRef type = nullptr;
    Field const* field = nullptr; // null unless the part is a field of a struct or of a case
};

struct AcceptPart {};  // the rule holds for the part, whatever the part contains
struct InspectPart {}; // the rule holds for the part if it holds for all that the part contains
struct RejectPart {
    std::string reason;
};
using PartVerdict = std::variant<AcceptPart, InspectPart, RejectPart>;

/// Applies `rule` to `type` and, depth first, to its parts. Returns the first rejection, preceded
/// by the fields that lead to it: "field `run` of `Job`: …". Returns null if there is none, and for
/// a type that grows without end, which `reject_growing_types` reports.
std::optional<std::string> find_rejected_part(TypeTable& types, TypeRef type,
                                              std::function<PartVerdict(ValuePart)> const& rule);

/// Returns whether `type` is a struct of the prelude with one of these names.
bool is_library_type(TypeRef type, std::initializer_list<std::string_view> names);

/// Returns whether a value of `type` refers to a resource of the running process, such as a task or
/// a file.
bool is_handle(TypeRef type);

// -- containment
// Which types a value may be, or hold, when type parameters can stand for anything. Two references
// can overlap only if their types allow it.

/// Returns whether some choice of type arguments makes the two types equal. A slice counts as equal
/// to the lists that it can view.
bool may_be_same(TypeRef left, TypeRef right);

/// Returns whether the type or a type of its parts, at any depth, satisfies the predicate. What a
/// function captured or a slice views is not a part. In a generic type's fields, its parameters are
/// passed over, because the type arguments are tested instead.
bool any_part(TypeRef type, std::function<bool(TypeRef)> const& predicate);

/// Returns whether a value of the type `whole` may be, or have a part, of the type `part`.
bool may_contain(TypeRef whole, TypeRef part);

/// Returns whether a parameter is marked `@secret`, or its type has a `@secret` field at any depth.
bool holds_secret(Local const* parameter);

/// Returns whether a grain whose key holds a secret receives messages of this type.
bool reaches_secret_key(TypeRef message);

/// Returns whether the type is a `Reply`, or has one among its parts.
bool holds_reply(TypeRef type);

/// Returns whether a value of the type may keep a `Reply` alive, which a function or a trait object
/// also can.
bool may_hold_reply(TypeRef type);

/// Returns whether the node is `0`, `false`, `null`, or an empty string or collection.
bool is_zero_literal(Expr const& node);

} // namespace janus::semantics
