//! Lowers the operations that are built into the compiler, such as `spawn`, `send`, `ask` and
//! `assert`.
#pragma once

#include "lowering/bodies/part.hpp"

namespace janus::lowering {

/// Returns `spelled` as a `janus::Duration`. If `given` is a number, it is a count of `unit`.
cpp::Expr as_time(semantics::Expr const& given, cpp::Expr spelled,
                  std::string_view unit = "milliseconds");

class Intrinsics : BodyPart {
public:
    using BodyPart::BodyPart;

    cpp::Expr intrinsic(semantics::Expr& expression, Use use);
    /// Lowers a duration, or a number of milliseconds, to a `janus::Duration`.
    cpp::Expr milliseconds(semantics::Expr& expression);
    /// Lowers `reply.send(…)` to `send` for a success and to `fail` for an error.
    cpp::Expr send_reply(semantics::Call& made);

private:
    /// Returns the name under which a field of the actor's state is stored.
    cpp::Expr stored_key(std::string_view name) const;
    /// Lowers an inner `receive`. Its message is the current one until the enclosing block ends.
    cpp::Expr receive_message(semantics::Expr& expression);
    cpp::Expr spawn(semantics::Expr& expression);
    cpp::Expr send(semantics::Expr& expression);
    cpp::Expr ask(semantics::Expr& expression);
    cpp::Expr query(semantics::IntrinsicCall& made);
    cpp::Expr log(semantics::Expr& expression);
    cpp::Expr child(semantics::Expr& expression);
    cpp::Expr library_call(semantics::IntrinsicCall& made);
    cpp::Expr cached(std::string_view function, std::vector<cpp::Expr> arguments) const;
    cpp::Expr assertion(semantics::IntrinsicCall& made);
    /// Lowers an assertion of a comparison in a test, whose failure shows both sides.
    cpp::Expr compared_assertion(semantics::IntrinsicCall& made, semantics::Binary& comparison);
    /// Returns the default message of an assertion, which quotes the condition in a test.
    std::string assertion_text(semantics::IntrinsicCall const& made) const;
};

} // namespace janus::lowering
