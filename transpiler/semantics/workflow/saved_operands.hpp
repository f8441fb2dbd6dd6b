//! Takes a step out of a larger expression. The operands that are evaluated before the step are
//! saved in variables, which the workflow then stores like any others.
#pragma once

#include "semantics/workflow/flow.hpp"

namespace janus::semantics::workflow {

/// Lists the operands of one operation that are values, in the order of their evaluation. A place
/// that the operation changes is looked up after the step, so it contributes only its indices.
class SavedOperands {
public:
    SavedOperands(Flow& flow, Expr& operation);
    SavedOperands(Flow& flow, Assign& assignment);

    /// Lets `split` remove the steps from each operand up to the last one that has a step, and
    /// saves those before that one. If the operation `is_retried`, it also saves that one, because
    /// the outcome of a step is gone once the next step has been entered.
    void split_steps(std::function<bool(Expr*)> const& has_step,
                     std::function<Expr*(Expr*)> const& split, bool is_retried);
    /// Saves all operands up to the last one that must not be evaluated twice.
    void save_side_effects();

private:
    void add_operands(Expr& operation);
    void add_value(Expr*& slot);
    void add_place(Expr*& slot);
    /// Returns how many operands there are up to and including the last one that passes the test.
    [[nodiscard]] std::size_t count_until_last(std::function<bool(Expr*)> const& test) const;
    void save(std::size_t position);

    Flow& flow_;
    std::vector<Expr**> values_;
};

} // namespace janus::semantics::workflow
