//! What `@expose` makes reachable for clients outside the program. Plain values.
#pragma once

#include "semantics/program/type.hpp"
#include "source/span.hpp"

#include <vector>

namespace janus::semantics {

struct Arm;
struct Case;

/// A case of a grain's protocol that `@expose` names.
struct ExposedCase {
    Case const* message = nullptr;
    TypeRef protocol = nullptr; ///< The type that declares the case, with its type arguments.
    source::Span span;          ///< The name in the annotation.
    bool is_view = false;       ///< Listed under `views`, and not under `calls`.
};

/// Returns whether the type is the prelude's `Caller`.
bool is_caller(TypeRef type);

/// Returns whether the type is a struct whose literals and patterns a program may write.
bool has_literals(TypeRef type);

/// Returns the arms that a message of this case may reach, in the order in which they are tried.
std::vector<Arm const*> arms_reached_by(Actor const& actor, Case const& message);

/// Returns whether a message that is exposed as a view may reach the arm.
bool serves_view(Actor const& actor, Arm const& arm);

} // namespace janus::semantics
