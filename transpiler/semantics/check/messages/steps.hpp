//! Checks the parts of workflows that the prelude cannot declare. semantics/workflow checks where
//! steps may appear.
#pragma once

#include "semantics/check/body/part.hpp"

namespace janus::semantics {

class Steps : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Checks `step.ask(name, grain, message)`. The arguments of the resulting call are the name
    /// and a post, so that the rules for posts apply to the message and its receiver.
    Expr* ask(ast::Call const& expression);
    /// Marks the closure of `step.run`, and gives the result `void` to a step whose closure never
    /// returns a value.
    void settle_call(Function const& callee, std::span<Expr* const> arguments, TypeRef result);
    /// Applies the `@was`, `@secret` or `@retired` of `syntax` to `made`, and returns `made`.
    Stmt* annotated(Stmt* made, ast::Stmt const& syntax);
};

} // namespace janus::semantics
