//! Checks channel operations and `select`. A `recv()` or `send(v)` whose error is not handled
//! yields its value directly. Its failure is propagated as by `?`, or panics if the function cannot
//! fail.
#pragma once

#include "semantics/check/body/part.hpp"

namespace janus::semantics {

class Channels : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Checks an operand whose error is handled by the expression around it.
    Expr* check_fallible(ast::Expr const* expression, TypeRef expected = nullptr);
    Expr* check_matched(ast::Expr const* expression, ast::Pattern const* pattern);
    Expr* unwrap_channel_call(Expr* made, ast::Expr const* syntax, TypeRef expected);
    /// Checks `channel(n)`. The element type is inferred from the first use.
    Expr* channel_of(ast::Call const& expression, TypeRef expected);
    /// Checks a `select`. It fails if all its channels are closed, and that error is part of its
    /// value only if the enclosing expression handles it.
    Expr* select(ast::Select const& syntax, Want want, TypeRef expected);

private:
    Call* channel_call(Expr* expression) const;
    Expr* all_closed(Span span);
    Expr* channel_failure(Span span);
    void finish_select(Select& made, Want want, TypeRef expected, bool fallible);
    SelectCase select_case(ast::SelectCase const& syntax);

    ast::Expr const* fallible_ = nullptr; // the operand whose error is being handled
};

} // namespace janus::semantics
