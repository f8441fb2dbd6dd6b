//! Appends nodes and terms to a code graph, at a position that moves along as it does so.
#pragma once

#include "semantics/workflow/code_graph.hpp"

namespace janus::semantics::workflow {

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
    GraphNode* add(GraphNode node);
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
    /// Does the same for the ways in which a function with this type of result returns.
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
    Term const* add(Term term);

    GraphNode* current_ = nullptr;
    bool is_reachable_ = true;
};

} // namespace janus::semantics::workflow
