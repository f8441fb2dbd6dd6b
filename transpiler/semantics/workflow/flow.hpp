//! Appends code to the states of a machine. It knows what encloses the current place, and so where
//! a `break`, a `return` or an error leads.
#pragma once

#include "semantics/workflow/machine.hpp"

namespace janus::semantics::workflow {

/// The code of `on_run`, of an inlined function or closure, or of a deferred block.
struct Routine {
    std::string step_prefix = {};     ///< The enclosing `step.scope`s, as in "return trip/".
    std::string shown_prefix = {};    ///< The same without regard to `@was`.
    std::string variable_prefix = {}; ///< For example "return trip/book.".
    std::string name = {};            ///< Begins the names of the three variables below.
    Function const* function = nullptr;
    TypeRef result = nullptr;  ///< Null for a deferred block, which cannot return.
    Variable* value = nullptr; ///< Null if it returns no value.
    Variable* error = nullptr; ///< Null if it cannot fail, or if an error makes it `Stuck`.
    Variable* exit = nullptr;  ///< Says how to continue after a `defer`.
    /// The `error` of the outermost routine to which `?` passes this routine's errors.
    Variable const* final_error = nullptr;
    bool shares_error = false; ///< `error` is the caller's, and an error leaves the caller too.
    State* returned = nullptr; ///< Null in `on_run`, whose end is that of the workflow.
    State* failed = nullptr;
    Deferred const* block = nullptr; ///< The innermost deferred block that it is a part of.
};

class Flow {
public:
    /// Brings a variable into `Scope::pending`.
    struct Pending {
        Variable* variable;
    };
    using Entry = std::variant<Variable*, Pending, Deferred*, Loop const*, Routine*>;

    Flow(Machine& machine_, Nodes& nodes_) : machine(machine_), nodes(nodes_) {}

    /// Creates a state that has the current scope, and also `extra` if that is not null.
    State* add_state(std::string name, Variable* extra = nullptr);
    /// Makes the state receive the following code.
    void begin(State* state);
    /// Brings the block into scope. The current state then needs the variables that it reads.
    void defer(Deferred& deferred);
    /// Appends a statement that has no jump out of itself.
    void append(Stmt* statement);
    void append(Expr* value) { append(nodes.statement(value)); }
    /// Appends a transition. The code after it is unreachable until the next `begin`.
    void go(State* target, Transition::Kind kind = Transition::Kind::plain);
    /// Leaves the enclosing blocks, through the deferred blocks that the exit triggers.
    void leave(Exit exit, Transition::Kind kind = Transition::Kind::plain);
    /// Returns whether a `return` or an error would end the workflow without any deferred block.
    [[nodiscard]] bool ends_workflow(Exit exit) const;
    /// Appends the code that ends the workflow with an error, or with a result that may be null.
    void end_workflow(Exit exit, Expr* value);
    /// Records that an error arises here.
    void note_failure();
    /// Returns the code that `generate` appends to the current state, instead of appending it.
    Block* nested(std::function<void()> const& generate);
    /// Lets `generate` write code that the current place does not lead to.
    void aside(std::function<void()> const& generate);

    Variable* add_control(std::string const& name, TypeRef type);
    /// Adds the prefix of the current routine to the name of a variable. A name from `@was` may
    /// instead say from which function the variable has moved here.
    [[nodiscard]] std::string qualified(std::string_view name) const;
    /// Brings a local of the program into scope.
    void declare(Local* local);
    void push(Entry entry) { entries_.push_back(entry); }
    [[nodiscard]] std::size_t depth() const { return entries_.size(); }
    /// Forgets the entries above `outer`.
    void pop(std::size_t outer) { entries_.resize(outer); }
    /// Ends a block that has begun at the depth `outer`, and runs its `defer`s.
    void end_block(std::size_t outer);

    /// Returns the enclosing entries of one type, the innermost last.
    template <class T> [[nodiscard]] std::vector<T> enclosing() const
    {
        std::vector<T> found;
        for (Entry const& entry : entries_) {
            if (T const* const one = std::get_if<T>(&entry)) {
                found.push_back(*one);
            }
        }
        return found;
    }
    [[nodiscard]] Routine& routine() const { return *enclosing<Routine*>().back(); }
    /// Returns the loop in the current routine, or null.
    [[nodiscard]] Loop const* find_loop(Stmt const* statement) const;

    Machine& machine;
    Nodes& nodes;
    Span span; ///< The source of the statements that have no span of their own.

private:
    [[nodiscard]] Point here() const;
    /// Returns the deferred block, the loop or the routine at which the exit arrives first.
    [[nodiscard]] Entry destination_of(Exit exit) const;
    void enter_defer(Deferred& deferred, Exit exit, Transition::Kind kind);
    void continue_after(Deferred& deferred);

    std::vector<Entry> entries_;
    State* state_ = nullptr;
    Statements* code_ = nullptr; // null where the code is unreachable
};

} // namespace janus::semantics::workflow
