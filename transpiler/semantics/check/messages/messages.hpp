//! Checks the operations on actor references and replies, such as `send`, `ask` and `whereis`.
#pragma once

#include "semantics/check/body/part.hpp"

namespace janus::semantics {

class Messages : public BodyPart {
public:
    using BodyPart::BodyPart;

    Expr* send(Expr* target, ast::Expr const* message, Span span, Intrinsic how);
    Expr* ask(Expr* target, CallArguments const& arguments);
    Expr* send_after(Expr* delay, Expr* target, ast::Expr const* message, Span span);
    /// Checks the methods of an actor reference that depend on its protocol. Returns null for the
    /// ordinary methods, which the prelude declares.
    Expr* actor_method(Expr* receiver, ast::Name name, CallArguments const& arguments);
    /// Checks `reply.send(…)`, `reply.ok(…)` or `reply.fail(…)`. Returns null for other methods.
    Expr* reply_method(Expr* receiver, ast::Name name, CallArguments const& arguments);
    /// Checks `whereis("name")`, whose protocol is inferred, or `whereis[M]("name")`.
    Expr* whereis(ast::Call const& expression, TypeRef protocol, TypeRef expected);
    /// Checks a message for an actor with several protocols. The name of the case must be unique
    /// among them, or be qualified.
    Expr* message_of_protocols(TypeRef protocol, ast::Expr const* message, bool reply_is_optional);
    Expr* message_argument(TypeRef protocol, ast::Expr const* message, bool reply_is_optional);

private:
    Expr* post(Expr* target, CallArguments const& arguments);

    /// Returns the protocol in `several` that declares the message's case, or null. Sets `reported`
    /// if the failure needs no further diagnostic.
    TypeRef protocol_of(TypeRef several, ast::Expr const* message, bool& reported);
};

} // namespace janus::semantics
