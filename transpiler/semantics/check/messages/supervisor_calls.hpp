//! Checks the methods of a supervisor reference, such as `child`, `start_child` and `stop`.
#pragma once

#include "semantics/check/body/part.hpp"

namespace janus::semantics {

class SupervisorCalls : public BodyPart {
public:
    using BodyPart::BodyPart;

    Expr* supervisor_method(Expr* receiver, ast::Name name, CallArguments const& arguments,
                            TypeRef expected);

private:
    Expr* supervisor_child(Expr* receiver, CallArguments const& arguments, TypeRef expected);
    Expr* start_child(Expr* receiver, CallArguments const& arguments);
};

} // namespace janus::semantics
