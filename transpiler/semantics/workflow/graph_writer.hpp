//! The parts from which code_graph.cpp builds a graph: its nodes, its variables and its calls.
#pragma once

#include "semantics/workflow/code_graph.hpp"

namespace janus::semantics::workflow {

// -- nodes and terms
// Appends nodes and terms to a code graph. Each new node becomes the current position.

class GraphWriter {
public:
    using Terms = std::vector<Term const*>;

    /// A path that has yet to be continued, and the value that it yields.
    struct Path {
        GraphNode* end = nullptr;
        Term const* value = nullptr;
    };
    using Paths = std::vector<Path>;
    /// The paths on which code yields a value or an error.
    struct Outcomes {
        Paths values;
        Paths errors;
    };

    GraphWriter() { move_to(add_mark()); }

    /// Creates a node that nothing leads to yet.
    GraphNode* add_mark() { return add(GraphNode{}); }
    /// Makes the node the next successor of the current one, and moves there.
    GraphNode* append(GraphNode node);
    GraphNode* act(Digest label, Terms operands = {});
    /// Begins the next successor of a node that chooses between several.
    void branch_from(GraphNode* choice);
    void move_to(GraphNode* node);
    /// Continues the current path at `target`. The following code is unreachable.
    void jump(GraphNode const* target);
    /// Makes the following code unreachable.
    void stop();
    /// Ends the current path and adds it to `paths`, unless it is unreachable.
    void leave(Paths& paths, Term const* value = nullptr);
    /// Continues at the end of a path, and returns its value.
    Term const* resume(Path path);
    /// Continues where all of these paths meet, and returns the value of the one that was taken.
    Term const* join(Paths const& paths);
    /// Works like `join` for the paths on which a function with this type of result returns.
    Term const* join_result(Outcomes outcomes, TypeRef type);
    /// Adds the first successor of `test` to `yes`, and the second to `no`.
    void fork(GraphNode* test, Paths& yes, Paths& no);
    /// Adds code that runs at some other time, as a detour from `origin` back to the current path.
    Term const* detour(GraphNode* origin, std::function<void()> const& add_code);

    Term const* operation(Digest label, Terms parts = {}, Term::Kind kind = Term::Kind::operation);
    Term const* unit() { return operation(0); }
    Term const* result_of(GraphNode const* node);
    Term const* read(GraphVariable const* variable);
    Term const* place(GraphVariable const* variable);
    void declare(GraphVariable* variable, Term const* value);
    /// Appends an action that changes these variables, and returns its result.
    Term const* write(Digest label, Terms operands, std::vector<GraphVariable*> const& written);

    /// Records that the code at the current position comes from the lines of this span.
    void note_source(Span span);
    [[nodiscard]] GraphNode* current() const { return current_; }

    CodeGraph graph;

private:
    GraphNode* add(GraphNode node);
    Term const* add(Term term);

    GraphNode* current_ = nullptr;
    bool is_reachable_ = true;
};

// -- variables
// Maps the locals of the program to the variables of a code graph.

/// Returns whether a value of the type is independent of everything that changes later.
bool is_plain_data(TypeRef type);

class GraphVariables {
public:
    GraphVariables(GraphWriter& out, Actor const& grain) : out_(out), grain_(grain) {}

    /// Adds a variable of the machine, which stays the same in all of its declarations.
    GraphVariable* add_stored(Local const& local);
    /// Adds a variable that lives outside the graph.
    GraphVariable* add_named(Digest name);
    /// Appends the declaration of a local, unless that is null.
    void declare(Local const* local, Term const* first);

    GraphVariable* of(Local const& local);
    [[nodiscard]] bool has(Local const& local) const
    {
        return stored_.contains(&local) || locals_.contains(&local);
    }

private:
    GraphVariable* add_local(Local const& local);

    GraphWriter& out_;
    Actor const& grain_;
    std::unordered_map<Local const*, GraphVariable*> stored_;
    std::unordered_map<Local const*, GraphVariable*> locals_; // by their latest declaration
};

// -- calls
// Decides which calls a code graph inlines, and makes the terms for all other code that it runs.

/// Returns the variable of which the expression names a field at any depth, or null.
Local const* root_of_path(Expr const& path);

class GraphCalls {
public:
    using Terms = GraphWriter::Terms;

    GraphCalls(GraphWriter& out, GraphContext& context, GraphContext::Summarise const& summarise)
        : out_(out), context_(context), summarise_(summarise)
    {}

    bool can_inline(Call const& node);
    /// Returns the term that stands for the code.
    Term const* add(CalledCode code);
    /// Adds the impls and the defaults that an operation on values of these types may run.
    void add_implicit_code(std::vector<TypeRef> const& types, bool runs_defaults, Terms& terms);
    /// Adds the callee of the node, and the impls and the defaults that the node may run.
    void add_implicit_code(Expr& node, Terms& terms);
    /// Returns the term for a collection, together with all that decides the order of a `for`.
    Term const* iteration_of(Term const* collection, TypeRef type);
    Term const* zero_of(TypeRef type);
    /// Returns the term for a read of a field or of a module-level variable, together with the
    /// hooks and the `migrate` steps that may have changed it without a message.
    Term const* with_hooks(Term const* read, Local const* field, Global const* global);
    /// Returns the term for the code with which a script declares the variable, or else unit.
    Term const* declaration_in_script(Global const& global);

    /// Users must be free to repair an effect, so the code that it calls counts only by its name.
    bool is_in_effect = false;

private:
    GraphWriter& out_;
    GraphContext& context_;
    GraphContext::Summarise const& summarise_;
};

} // namespace janus::semantics::workflow
