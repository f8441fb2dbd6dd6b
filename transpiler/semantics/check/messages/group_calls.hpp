//! Checks the methods of `cluster.Group[M]` whose rules the prelude cannot express.
#pragma once

#include "semantics/check/body/part.hpp"

namespace janus::semantics {

class GroupCalls : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Checks `join` and `publish`. Returns null for other methods.
    Expr* method(Expr* receiver, ast::Name name, CallArguments const& arguments);
    /// Reports that the `M` of a group is not a message type.
    Expr* wrong_message_type(Span span);

private:
    Expr* publish(Expr* receiver, CallArguments const& arguments);
    Expr* join(Expr* receiver, CallArguments const& arguments);
};

} // namespace janus::semantics
