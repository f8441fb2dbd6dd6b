//! Checks what an actor does with itself: calls of its own functions (and a supervisor's),
//! `stop()`, reminders, and the `old` state in a schema migration.
#pragma once

#include "semantics/check/body/part.hpp"

#include <string_view>
#include <vector>

namespace janus::semantics {

class OwnActor : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Returns whether the expression is the `self` of an actor rather than of a method.
    bool is_self(ast::Expr const* expression);
    Expr* self_reference(Span span);
    /// Returns the functions with this name in the enclosing actor or supervisor.
    std::vector<Function*> own_functions(std::string_view name) const;
    /// Checks a call of a function of the enclosing actor or supervisor. Returns null if there is
    /// no such function.
    Expr* own_function(ast::Name name, CallArguments const& arguments, TypeRef expected);
    /// Checks `self.f(…)` if `f` is a function of the actor, `stop`, `remind` or `forget`. Returns
    /// null otherwise, and the caller then treats `f` as a method of the actor reference.
    Expr* self_method(ast::Name name, CallArguments const& arguments, TypeRef expected);
    /// Checks `stop()` or `self.stop()`, with an optional exit reason.
    Expr* stop_self(CallArguments const& arguments);
    /// Returns whether the expression is the `old` of a schema migration and no local shadows it.
    bool is_old_state(ast::Expr const* expression);
    /// Checks `old.total`. The stored type is inferred from the context, because the current
    /// program may no longer declare the field.
    Expr* old_field(ast::Name name, TypeRef expected);
    /// Checks `old.has("total")`.
    Expr* old_state_method(ast::Name name, CallArguments const& arguments);

private:
    Expr* reminder_time(ast::Argument const& argument);
    Expr* cron_expression(ast::Argument const& argument);
    Expr* time_zone(ast::Argument const& argument);
    Expr* reminder(ast::Name name, CallArguments const& arguments);
};

} // namespace janus::semantics
