//! Reads `@expose` on a grain, and decides which types may travel between it and a client.
#pragma once

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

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

/// Returns true for the hooks that the viewers of a grain cause.
inline bool is_room_hook(ast::HookKind kind)
{
    using enum ast::HookKind;
    return kind == on_join || kind == on_leave || kind == on_tick;
}

} // namespace janus::semantics
