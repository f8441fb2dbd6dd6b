//! Lowers one body (of a function, arm, hook or closure) to C++ statements in await-normal form.
//! Expressions become C++ expressions. A construct for which C++ has no expression (an `if` with a
//! value, `match`, `catch`, or any wait) becomes statements before them, from left to right.
//! The classes in parts.hpp do the work. Use one `Body` per body, on one thread.
#pragma once

#include "lowering/bodies/parts.hpp"

namespace janus::lowering {

class Body {
public:
    Body(ModuleContext& module, LocalNames& names, FunctionShape shape)
        : state_(module, names, shape)
    {}

    /// Makes `spelled` the C++ expression for a local. If `owned`, its last use may move from it.
    void bind(semantics::Local const* local, cpp::Expr spelled, bool owned = false)
    {
        state_.bind(local, std::move(spelled), owned);
    }
    /// Notes that the body only appends to this parameter, and that the result replaces it in its
    /// map. No element is released, so the parameter is moved whatever it holds.
    void extend_entry(semantics::Local const* entry) { state_.extended_entry = entry; }
    /// Gives the body of a closure the locals of the enclosing body, and its way to the actor.
    void inherit(std::map<semantics::Local const*, cpp::Expr> const& locals, std::string actor)
    {
        state_.locals = locals;
        state_.actor_object = std::move(actor);
    }

    /// Returns the whole body with its comments, ending in a `return` if the function has a result.
    Stmts lower(semantics::Expr& body) { return lower(body, local_usage_in(body)); }
    /// Works like `lower(body)`, for a caller that has already computed `local_usage_in(body)`.
    Stmts lower(semantics::Expr& body, LocalUsage usage)
    {
        return parts_.function_bodies.lower(body, std::move(usage));
    }
    /// Returns an initialiser, and appends the statements that it needs to `before`.
    cpp::Expr lower_value(semantics::Expr& value, Stmts& before)
    {
        return parts_.function_bodies.lower_value(value, before);
    }
    /// Works like `lower_value`, for an argument from which a template deduces its type.
    cpp::Expr lower_argument(semantics::Expr& value, Stmts& before)
    {
        return parts_.function_bodies.lower_argument(value, before);
    }
    /// Returns a guard that cannot leave the function as a single expression.
    cpp::Expr lower_guard(semantics::Expr& guard)
    {
        return parts_.function_bodies.lower_guard(guard);
    }
    /// Returns statements that evaluate a guard which may leave the function, and then run `passed`
    /// if the guard holds.
    Stmts lower_guard_with_jump(semantics::Expr& guard, Stmts passed)
    {
        return parts_.function_bodies.lower_guard_with_jump(guard, std::move(passed));
    }
    /// Appends the conditions under which the pattern matches `subject`, and the names it binds.
    void test(semantics::Pattern& pattern, cpp::Expr const& subject, Bindings& bindings)
    {
        parts_.patterns.test(pattern, subject, bindings);
    }

private:
    BodyState state_;
    Parts parts_{state_};
};

} // namespace janus::lowering
