//! Finds the code that has steps, and checks the rules of workflows.
#pragma once

#include "semantics/workflow/machine.hpp"

#include <unordered_set>
#include <vector>

namespace janus::semantics::workflow {

// -- code with steps
// Finds the code that has steps, directly or through the functions that it calls.

/// Returns "run" for a call of `step.run` and so on, and an empty string for any other node.
std::string_view step_kind(Expr const& node);

class StepUsers {
public:
    explicit StepUsers(Environment& environment);

    /// Returns the hooks `on_run`, and all bodies that have steps.
    [[nodiscard]] std::vector<CheckedBody const*> const& bodies() const { return bodies_; }
    /// Returns whether the function is a step or has one.
    [[nodiscard]] bool has_steps(Function const& function) const;
    /// Returns the first call in the code that is a step or has one, or null. Closures are skipped.
    [[nodiscard]] Expr* find_step(Expr* code) const;
    [[nodiscard]] Expr* find_step(Stmt* code) const;

    /// Returns the `on_run` of each workflow, unless it or one of its callees with steps is broken.
    [[nodiscard]] std::vector<Handler> intact_hooks() const;
    /// Reports the steps that no workflow could inline.
    void check_places() const;
    /// Removes the code of the functions with steps, once the workflows have their copies.
    void remove_functions() const;

private:
    [[nodiscard]] bool is_intact(CheckedBody const& body,
                                 std::unordered_set<CheckedBody const*>& seen) const;

    Environment& environment_;
    std::vector<CheckedBody const*> bodies_;
    std::unordered_set<Function const*> functions_;
};

// -- rules
// The rules of workflows that concern one node or one declaration. Each appends what it finds.

/// Checks a node between two steps, without its operands. It must neither wait nor commit.
void check_segment_node(Program const& program, Expr& node, Problems& problems);
void check_segment_statement(Stmt const& statement, Problems& problems);

/// Checks a step before it is added to the machine.
void check_step(Call const& call, Step const& step, Machine& machine);

/// Checks the closure that `step.run` is given.
void check_effect(Environment& environment, Actor const& grain, Expr* effect, Problems& problems);

/// Checks the body of the condition of `step.until`.
void check_condition(Program const& program, Expr* condition, Problems& problems);

/// Checks a place that `&mut` lends to code with steps. `is_matched` is true if a pattern or a loop
/// looks into it.
void check_borrow(Expr const& place, bool is_matched, Problems& problems);

/// Checks that a method with steps does not borrow its receiver, of which it gets a copy.
void check_receiver(Call const& call, Problems& problems);

/// Checks the subject of an `if let`, a `match` or a `for` whose body has steps.
void check_subject(Expr const& subject, Problems& problems);

/// Checks that a loop with steps can take all its elements before the first iteration.
void check_iterable(Expr const& iterable, Problems& problems);

/// Checks the types of the input and the result, and that no arm handles their messages.
void check_protocol(Actor const& grain, Problems& problems);

/// Warns of each `errdefer` that no error can trigger, or whose block ends before a later error.
void warn_of_errdefers(Machine& machine);

} // namespace janus::semantics::workflow
