//! The checkers of tasks, channels and contexts.
#pragma once

#include "semantics/check/body/part.hpp"

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

namespace janus::semantics {

/// Checks `async`, `await`, nurseries and the tasks in them.
class Tasks : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Checks `await e`, which yields the result of an async call or of a task.
    Expr* await(ast::Wrapped const& expression, Want want);
    /// Reports a call of an async function that is neither awaited nor spawned.
    void require_await(Function const& function, Span call);
    Expr* spawn_task(ast::Spawn const& expression);
    /// Checks `spawn f(a, b)`. The arguments are evaluated immediately, and the task makes the
    /// call.
    Expr* spawn_call(ast::Call const& call, Expr* nursery, Span span);
    /// Records the error type of a task, so that its nursery can propagate the error.
    void record_task_error(Local const& nursery, TypeRef result);
    /// Checks `n.spawn(f, a)` or `n.spawn(|| e)`.
    Expr* nursery_spawn(Expr* nursery, CallArguments const& arguments);
    Expr* nursery(ast::Nursery const& expression, Want want);

private:
    bool require_nursery(ast::Spawn const& expression, Expr*& nursery);
    Expr* spawn_value(ast::Spawn const& expression, Expr* nursery);
    Expr* spawn_block(ast::Block const& body, Expr* nursery, Span span);
    Expr* task_of(Expr* closure, Expr* nursery, std::vector<Let*> evaluated, Span span);
    Expr* nursery_limit(ast::Nursery const& expression);
    void check_task_errors(NurseryBlock& made);
};

/// Checks channel operations and `select`. A `recv()` or `send(v)` whose error is not handled
/// yields its value directly. Its failure is propagated as by `?`, or panics if the function cannot
/// fail.
class Channels : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Checks an operand whose error is handled by the expression around it.
    Expr* check_fallible(ast::Expr const* expression);
    /// Checks the value that `pattern` is matched against, keeping a result or an option whole.
    Expr* check_matched(ast::Expr const* expression, ast::Pattern const* pattern);
    /// Adds the implicit error handling to a `recv()` or `send(v)`. Returns other calls unchanged.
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

// -- capabilities
// What is known about a context at compile time: the capabilities that it certainly has, and an
// upper bound on those that it may have. Nothing here reports diagnostics.

enum class Truth : std::uint8_t { no, unknown, yes };

struct CapabilityFacts {
    bool everything = false;
    std::set<std::string_view> has;
    std::optional<std::set<std::string_view>> at_most; // unset if no upper bound is known

    Truth knows(std::string_view capability) const;
    /// Returns the facts about the context that `only(capabilities)` derives from this one.
    CapabilityFacts limited_to(std::set<std::string_view> const& capabilities) const;
};

/// Finds the context that each call in a body passes, and checks that it has the capabilities that
/// the callee requires. S0101 means that a capability is certainly missing. S3001 means that it may
/// be missing and that the callee cannot report this at run time.
class Contexts : public BodyPart {
public:
    using BodyPart::BodyPart;

    struct Mark {
        std::size_t enclosing;
        std::size_t proofs;
    };
    Mark mark() const { return {enclosing_.size(), proofs_.size()}; }
    void forget(Mark mark);

    /// Makes the function's context the default for its calls. Returns the capability checks that
    /// must run before its body.
    std::vector<Stmt*> enter(Function const& function);
    /// Checks `with ctx do … end`.
    Stmt* block(ast::WithBlock const& syntax, Want want);
    /// Checks `f(x) with ctx`.
    Expr* tail(ast::WithContext const& syntax, Want want, TypeRef expected);
    /// Checks the context of a `with` block or a nursery, and makes it the default for the calls
    /// that follow. Returns the `let` that holds it.
    Let* push(ast::Expr const* written);
    /// Checks `spawn f(x) with ctx`.
    Expr* spawn(ast::WithContext const& syntax, Expr* nursery, Span span);
    /// Returns the argument for the callee's context parameter, or null if it has none. An extern
    /// function with `@requires` is passed no context, but its capabilities are checked.
    Expr* argument(Function const& callee, Span call);
    /// Checks the methods `has`, `only` and `cancel` of a context. Returns null for other methods.
    Expr* method(Expr* receiver, ast::Name name, CallArguments const& arguments);
    /// Records the capabilities that a condition such as `ctx.has(.a)` proves.
    void learn(ast::Expr const* condition, bool holds);
    /// Records the capabilities of the local in a binding such as `let c = ctx.only(.a)`.
    void note(Local const& local, Expr const& value);

private:
    void check_foreign(Function const& callee, Span call);
    Expr* context_value(ast::Expr const* written);

    Expr* check_with_context(ast::WithContext const& syntax, std::function<Expr*()> const& operand);
    Expr* root(Span span);
    Expr* surrounding(Function const& callee, Span call);
    bool is_entry_point() const;
    CapabilityFacts facts_of(Expr const& context) const;
    Expr* has(Expr* receiver, std::vector<std::string_view> const& capabilities, Span span);
    Expr* capability_list(std::vector<std::string_view> const& capabilities, Span span);
    void require(Function const& callee, CapabilityFacts const& facts, Span call);
    ast::Expr const* where_of(Function const& function) const;
    bool can_report_denial(Function const& function);
    Stmt* denial(Function const& function, Expr* condition, Span span);

    std::vector<Expr*> enclosing_; // the contexts in scope, innermost last
    std::vector<std::pair<Local const*, std::string_view>> proofs_;
    std::map<Local const*, CapabilityFacts> facts_;
    // The `with` clauses that no call has consumed yet, each with the span of its call.
    std::vector<std::pair<Span, ast::WithContext const*>> pending_contexts_;
};

} // namespace janus::semantics
