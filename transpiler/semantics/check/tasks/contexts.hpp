//! Finds the context that each call in a body passes, and checks that it has the capabilities that
//! the callee requires. S0101 means that a capability is certainly missing. S3001 means that it may
//! be missing and that the callee cannot report this at run time.
#pragma once

#include "semantics/check/body/part.hpp"
#include "semantics/check/tasks/capability_facts.hpp"

#include <functional>
#include <map>
#include <utility>
#include <vector>

namespace janus::semantics {

class Contexts : public BodyPart {
public:
    using BodyPart::BodyPart;

    struct Mark {
        std::size_t around;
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
    /// Checks the context of `nursery with ctx`, and returns the `let` that holds it.
    Let* of_nursery(ast::Expr const& written);
    /// Checks `spawn f(x) with ctx`.
    Expr* spawn(ast::WithContext const& syntax, Expr* nursery, Span span);
    /// Returns the argument for the callee's context parameter, or null if it has none. An extern
    /// function with `@requires` is passed no context, but its capabilities are checked.
    Expr* argument(Function const& callee, Span call);
    /// Checks the methods `has`, `only` and `cancel` of a context. Returns null for other methods.
    Expr* method(Expr* receiver, ast::Name name, CallArguments const& arguments);
    /// Records the capabilities that a condition such as `ctx.has(.a)` proves for the code after
    /// it.
    void learn(ast::Expr const* condition, bool holds);
    /// Records the capabilities of a context that is bound to a local, as in `let c =
    /// ctx.only(.a)`.
    void note(Local const& local, Expr const& value);

private:
    void check_foreign(Function const& callee, Span call);
    Expr* context_value(ast::Expr const* written);
    Let* around(ast::Expr const* written);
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
