//! Finds the code that has steps, directly or through the functions that it calls.
#pragma once

#include <unordered_set>
#include <vector>

#include "semantics/environment/environment.hpp"

namespace janus::semantics::workflow {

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

} // namespace janus::semantics::workflow
