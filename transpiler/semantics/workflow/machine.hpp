//! The state machine of one workflow. Its code still uses locals, and has empty blocks in the
//! places that depend on the whole machine.
#pragma once

#include <deque>
#include <set>
#include <string>
#include <variant>

#include "semantics/program/workflow.hpp"
#include "semantics/workflow/nodes.hpp"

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
    std::vector<std::size_t> changes = {};    ///< Positions in `Machine::changes`.
    State* after_loop = nullptr;              ///< Is set for the state that ends an iteration.
    /// Receives the check that the instance has the variables in `live`; null if there is none.
    Block* check = nullptr;
    std::set<Variable const*> live = {}; ///< The variables that it or a later state uses.
    bool is_step = false;
    bool is_reached = false;
};

struct Step {
    std::string name;
    std::string_view kind;
    Span span;
    TypeRef result = nullptr;
    State* state = nullptr;   ///< Waits for the outcome, and continues with it.
    Block* cleanup = nullptr; ///< Receives the code that clears what has left the scope.
    bool is_retired = false;
    Deferred const* block = nullptr;       ///< The innermost deferred block around it, or null.
    std::vector<Span> calls = {};          ///< The calls through which it was inlined.
    std::vector<std::string> loops = {};   ///< See `WorkflowPlace::loops`.
    std::vector<std::string> headers = {}; ///< See `WorkflowPlace::headers`.
    std::vector<std::string> repeats = {}; ///< See `WorkflowPlace::repeats`.
};

struct Loop {
    Stmt const* statement = nullptr;
    State* next = nullptr;
    State* after = nullptr;
    std::size_t first_step = 0;   ///< Its position in `Machine::steps`.
    std::size_t first_change = 0; ///< Its position in `Machine::changes`.
};

/// A way to leave a block.
struct Exit {
    enum class Kind : std::uint8_t { end, break_, continue_, return_, error };

    Kind kind{};
    Loop const* loop = nullptr;
};

/// A `defer` or `errdefer` that contains steps.
struct Deferred {
    Defer const* statement = nullptr;
    State* entry = nullptr; ///< Tests whether the instance has registered the block.
    State* body = nullptr;
    State* after = nullptr;
    std::vector<std::string> marks = {};    ///< Its entries in `defined`, one for each step.
    std::map<std::string, Exit> exits = {}; ///< The exits that pass a `defer`, by stored name.
    /// It is an `errdefer` that is not retired, in a place where errors trigger such blocks.
    bool expects_error = false;
};

struct Machine {
    std::deque<State> states;  ///< The first one begins the workflow.
    std::vector<State*> order; ///< The states in the order of the source.
    std::deque<Step> steps;
    std::deque<Deferred> deferred;
    std::deque<Variable> variables;
    Local* input = nullptr;           ///< The parameter of `on_run`, or null.
    Local* defined = nullptr;         ///< Stands for that member of the frame.
    std::vector<Block*> ends;         ///< Receive the code that clears the frame.
    std::vector<std::string> changes; ///< See `Workflow::changes`.
    std::vector<Span> idle_errdefers;
    Problems problems;
};

} // namespace janus::semantics::workflow
