//! Reads `@expose` on a grain, and decides which types may travel between it and a client.
#pragma once

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Reports S8002 for each field of the case that a client cannot send, and for such a reply.
void check_exposed_types(Environment& environment, ExposedCase const& exposed);

/// Reports S8002 for each part of the grain's key that a client cannot send.
void check_exposed_key(Environment& environment, Actor const& grain);

/// A field of a case of a declared error type.
struct ShownErrorField {
    Variants const* error = nullptr;
    std::span<TypeRef const> type_arguments;
    Case const* case_ = nullptr;
    Field const* field = nullptr;
};

/// Returns the fields that a client gets if the grain replies with an error. These are the fields
/// that a reply could have, in the errors that the grain's module declares or imports, and in the
/// errors among `generic_types`.
std::vector<ShownErrorField> error_fields_for_clients(Program const& program, Actor const& grain,
                                                      std::vector<TypeRef> const& generic_types);

/// Fills in `Actor::exposed`. Reports S8001 for an invalid declaration, and S8002 for a type that
/// cannot be exposed. The signatures of all types must have been resolved.
void read_exposed_cases(Environment& environment, Actor& actor, ast::Actor const& syntax);

} // namespace janus::semantics
