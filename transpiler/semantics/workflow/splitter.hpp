//! Cuts the statements that contain a step into states. splitter.cpp handles control flow, and
//! splitter_calls.cpp handles steps and the functions that are inlined.
#pragma once

#include "semantics/workflow/machine.hpp"
#include "semantics/workflow/rules.hpp"

namespace janus::semantics::workflow {

// -- plain code
// Adapts code without steps to the machine. Such code keeps its form, except that each jump out of
// it becomes a transition.

/// Returns the code with its jumps replaced, and reports what it must not do between two steps.
Expr* adapt_plain(Flow& flow, Expr* code);

/// Adapts the statement, and appends it to the current state.
void append_plain(Flow& flow, Stmt* statement);

// -- saved operands
// Takes a step out of a larger expression. The operands that are evaluated before the step are
// saved in variables, which the workflow then stores like any others.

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

// -- the splitter

class Splitter {
public:
    Splitter(Machine& machine, Nodes& nodes, StepUsers const& users)
        : machine_(machine), nodes_(nodes), users_(users), flow_(machine, nodes)
    {}

    /// Fills the machine from a copy of the hook.
    void split_hook(Actor const& grain, Hook const& hook);

private:
    struct Discard {};
    struct Return {};
    /// Describes what becomes of the value of an expression.
    using Destination = std::variant<Discard, Return, Local*>;

    /// Appends the code up to the last step of `value`, and returns the rest, which has no step.
    Expr* split_operand(Expr* value);
    void split_operands(SavedOperands operands, bool saves_last = false);
    Expr* as_if(Logical const& node);
    void split_into(Expr* value, Destination to);
    Stmt* deliver(Expr* value, Destination to);
    [[nodiscard]] bool has_step_in_branch(Expr* value) const;
    /// Reports the first step in the code, if any. Returns whether there is one.
    bool refuse_steps(Expr* code, std::string_view place);

    void split_block(Block& block, Destination to);
    void split_statement(Stmt& statement);
    void bind(Local* local, Expr* value);
    void bind(Pattern* pattern, Expr* value);
    void bind(Pattern* pattern, Cloner& matched);
    void split_branch(MatchArm& branch, Destination to, State* join);
    void split_if(If& node, Destination to);
    void split_match(Match& node, Destination to);
    Match& as_match(Expr& fallback);
    void join_at(State* join, std::size_t first_step);
    void split_loop(Stmt& statement, std::function<void(Loop const&)> const& iterate,
                    std::function<void(Loop const&)> const& advance);
    void split_while(While& loop);
    void split_for(For& loop);
    [[nodiscard]] std::string name_of_progress(For const& loop, std::string_view role) const;
    Local* add_loop_variable(For const& loop, std::string_view role, Expr* value);
    Expr* as_list(For const& loop);

    /// With `is_propagated`, these also apply a `?` to the result of the call.
    Expr* split_call(Call& call, bool is_propagated);
    Expr* split_step(Call& call, bool is_propagated);
    /// Returns whether a step of this kind evaluates its arguments again at the current place.
    [[nodiscard]] bool is_retried(std::string_view kind) const;
    Step& add_step(Call const& call);
    /// Returns the name in the source and the stored name of a step or a scope, with their prefix.
    std::pair<std::string, std::string> names_of(Call const& call);
    Expr* enter_step(Call& call, Step const& step);
    Expr* effect_of(Call& call);
    void await_condition(Call& call);
    Expr* take_outcome(Call const& call, bool is_propagated);
    Function* closure_of(Call const& call);
    Expr* inline_function(Call& call, bool is_propagated);
    Expr* inline_body(Routine routine, Expr* body, std::vector<Local*> const& parameters,
                      bool is_propagated);
    void split_routine(Routine& routine, Expr* body, std::vector<Local*> const& parameters);
    void split_defer(Defer& statement);
    void register_deferred(Deferred& deferred, std::size_t first_step, If& test);

    Machine& machine_;
    Nodes& nodes_;
    StepUsers const& users_;
    Flow flow_;
    Actor const* grain_ = nullptr; // set by `split_hook`
    bool is_retired_ = false;
    std::map<std::string, int> call_counts_; // by the stored names of inlined functions
};

} // namespace janus::semantics::workflow
