//! Checks `with a <- f(), b <- g(a) do … else |e| … end`. The body runs if every step succeeds, and
//! the first failure runs the `else` branch instead.
#pragma once

#include "semantics/check/body/part.hpp"

namespace janus::semantics {

class WithChains : public BodyPart {
public:
    using BodyPart::BodyPart;

    Stmt* with_chain(ast::WithChain const& syntax, Want want);

private:
    struct WithState;
    Expr* with_failure(WithState& state, Local* error, Span span);
    Expr* with_step(ast::WithChain const& syntax, std::size_t at, WithState& state);
    void infer_failure_type(WithState& state, Span span);
};

} // namespace janus::semantics
