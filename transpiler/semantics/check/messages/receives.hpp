//! Checks a `receive` inside a function, hook or arm of an actor. It takes one message from the
//! actor's mailbox.
#pragma once

#include "semantics/check/body/part.hpp"

namespace janus::semantics {

class Receives : public BodyPart {
public:
    using BodyPart::BodyPart;

    Stmt* receive(ast::Receive const& syntax, Want want);
    /// Returns the implicit `reply` of any arm, or null if its pattern binds a `Reply`.
    Local* implicit_reply(Pattern& pattern, TypeRef message, Span arm);
    /// Call it after the body of each arm.
    void report_reply_misuses();

private:
    Expr* receive_with_timeout(ast::Receive const& syntax, Local* option, TypeRef message,
                               Want want);
    Expr* received_message(ast::Receive const& syntax, Local* message, TypeRef type, Want want);
    MatchArm received_arm(ast::ReceiveArm const& syntax, Local* message, Want want);
};

} // namespace janus::semantics
