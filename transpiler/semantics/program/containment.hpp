//! Which types a value may be, or hold, when type parameters can stand for anything. Two references
//! can overlap only if their types allow it. Pure; any thread.
#pragma once

#include "semantics/program/program.hpp"

#include <functional>

namespace janus::semantics {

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

} // namespace janus::semantics
