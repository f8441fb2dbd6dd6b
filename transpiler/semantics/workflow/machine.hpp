//! The state machine of one workflow, and `Flow`, which appends code to its states. That code still
//! uses locals, and has an empty block in the place of each transition.
#pragma once

#include "semantics/program/workflow.hpp"
#include "semantics/workflow/nodes.hpp"

#include <deque>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <variant>

namespace janus::semantics::workflow {

using Problems = std::vector<Diagnostic>;

/// A local whose scope may extend over several states.
struct Variable {
    enum class Origin : std::uint8_t {
        written,   ///< The program names it.
        temporary, ///< The checker has introduced it. It gets a name only if it must be stored.
        control,   ///< It holds the progress of a loop, or the way in which a block is left.
    };
    enum class Home : std::uint8_t {
        state,   ///< Only one state uses it.
        segment, ///< Several states use it, but no step lies between them.
        frame,   ///< It is stored.
    };

    Local* local = nullptr;
    Origin origin{};
    std::string name = {};
    std::string stored_name = {};
    Home home = Home::state;
    bool may_be_missing = false; ///< It is an option that is null if an instance lacks it.
    bool is_in_loop = false;
};

struct State;
struct Deferred;

/// What is in scope at one place.
struct Scope {
    std::vector<Variable*> variables;
    /// The result and the error that wait for a `defer`. At most one of them has a value.
    std::vector<Variable*> pending;
    std::vector<Deferred const*> deferred;
};

struct Transition {
    enum class Kind : std::uint8_t {
        plain,
        nested,     ///< Lies inside code that was not split, which no other code may be moved into.
        repeat,     ///< Begins another iteration of a loop.
        registered, ///< Enters a deferred block, which an instance may not have passed.
        suspend,    ///< Ends the segment. The target runs once the step has its outcome.
    };

    State* target = nullptr;
    Block* code = nullptr;
    Kind kind{};
};

struct State {
    std::string name;
    Span span;
    Scope scope; ///< The scope at its beginning.
    Statements code = {};
    std::vector<Transition> transitions = {};
    std::vector<State const*> registers = {}; ///< The bodies of the blocks that it defers.
    State* restart = nullptr;                 ///< See `Step::restart`.
    std::set<Variable const*> live = {};      ///< The variables that it or a later state uses.
    bool is_step = false;
    bool is_reached = false;
};

struct Step {
    std::string name; ///< The stored name.
    std::string shown_name;
    std::string_view kind;
    Span call;
    Span span; ///< Of the name.
    TypeRef result = nullptr;
    Deferred const* block = nullptr; ///< The innermost deferred block around it, or null.
    bool is_retired = false;
    State* state = nullptr; ///< Continues with the outcome.
    /// Evaluates the arguments and enters the step, and does so again for each retry. It is null
    /// for a step that is never retried.
    State* restart = nullptr;
    Expr* entry = nullptr; ///< The call that enters the step.
};

struct Loop {
    Stmt const* statement = nullptr;
    State* next = nullptr;
    State* after = nullptr;
};

/// A way to leave a block.
struct Exit {
    enum class Kind : std::uint8_t { end, break_, continue_, return_, error };

    Kind kind{};
    Loop const* loop = nullptr;
};

/// A place in the code of a state.
struct Point {
    State const* state = nullptr;
    std::size_t transitions = 0; ///< The number of the state's transitions before it.
    std::size_t failures = 0;    ///< The number of `Machine::failures` before it.
};

/// A `defer` or `errdefer` that contains steps.
struct Deferred {
    Defer const* statement = nullptr;
    State* entry = nullptr; ///< Tests whether the instance has registered the block.
    State* body = nullptr;
    State* after = nullptr;
    WorkflowBlock names = {};
    Expr const* registration = nullptr; ///< The call that registers the block.
    Expr const* test = nullptr;         ///< The `if` in `entry`, which skips the block.
    Point registered_at = {};
    /// Where the branch around that point ends, if the rest of its state cannot follow it.
    std::optional<Point> branch_end = {};
    std::vector<Variable*> outer_variables = {}; ///< The variables in scope at that point.
    Variable* exit = nullptr;                    ///< For a `defer`, the `Routine::exit` around it.
    std::map<std::string, Exit> exits = {};      ///< The exits that pass a `defer`, by stored name.
    /// For an `errdefer` that errors are meant to trigger, `Routine::final_error`; otherwise null.
    Variable const* expected_error = nullptr;
};

/// A `?` or a `fail`.
struct Failure {
    State const* state = nullptr;
    Span span;
    Variable const* error = nullptr; ///< See `Routine::final_error`.
    std::vector<Deferred*> pending = {};
};

struct Machine {
    std::deque<State> states;  ///< The first one begins the workflow.
    std::vector<State*> order; ///< The states in the order of the source.
    std::deque<Step> steps;
    std::deque<Deferred> deferred;
    std::deque<Variable> variables;
    std::unordered_map<Local const*, Expr*> aliases; ///< See variables.hpp.
    /// The declaration from which each expression that has replaced an alias comes.
    std::unordered_map<Expr const*, Span> alias_sources;
    std::set<Local const*> captured; ///< The locals of closures other than those of steps.
    Local* input = nullptr;          ///< The parameter of `on_run`, or null.
    std::vector<Failure> failures;
    std::vector<Span> idle_errdefers;
    Problems problems;
};

// -- appending code
// Appends code to the states of a machine. It knows what encloses the current place, and so where
// a `break`, a `return` or an error leads.

/// The code of `on_run`, of an inlined function or closure, or of a deferred block.
struct Routine {
    std::string step_prefix = {};     ///< The enclosing `step.scope`s, as in "return trip/".
    std::string shown_prefix = {};    ///< `step_prefix` without regard to `@was`.
    std::string variable_prefix = {}; ///< For example "return trip/book.".
    std::string name = {};            ///< Begins the names of the three variables below.
    Function const* function = nullptr;
    TypeRef result = nullptr;  ///< Null for a deferred block, which cannot return.
    Variable* value = nullptr; ///< Null if it returns no value.
    Variable* error = nullptr; ///< Null if it cannot fail, or if an error makes it `Stuck`.
    Variable* exit = nullptr;  ///< Holds how to continue after a `defer`.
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
