//! Operations on references to actors and on replies: `send`, `ask`, `monitor`.
#pragma once

#include "semantics/check/body/part.hpp"

namespace janus::semantics {

class Messages : public BodyPart {
public:
    using BodyPart::BodyPart;

    Expr* send(Expr* target, ast::Expr const* message, Span span, Intrinsic how);
    Expr* send_after(Expr* delay, Expr* target, ast::Expr const* message, Span span);
    /// Methods of a reference that need to see the protocol; null for the plain ones of the
    /// prelude.
    Expr* actor_method(Expr* receiver, ast::Name name, CallArguments const& arguments);
    /// Takes what a handler answers with: a value, an error, or `void.ok()`.
    Expr* reply_method(Expr* receiver, ast::Name name, CallArguments const& arguments);
    /// `whereis("name")`: the place says which protocol is meant, or `whereis[M]("name")` does.
    Expr* whereis(ast::Call const& expression, TypeRef protocol, TypeRef expected);
    /// With several protocols the case's name must occur in one of them only, or be qualified.
    Expr* message_of_protocols(TypeRef protocol, ast::Expr const* message, bool reply_is_optional);

private:
    Expr* ask(Expr* target, CallArguments const& arguments);
    /// The one of several protocols that has the written case; null if none, or reported.
    TypeRef protocol_of(TypeRef several, ast::Expr const* message, bool& reported);
    Expr* message_argument(TypeRef protocol, ast::Expr const* message, bool reply_is_optional);
};

} // namespace janus::semantics
