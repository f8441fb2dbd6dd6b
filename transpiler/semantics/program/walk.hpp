//! Traverses a checked program. A pass derives from `Visitor` and overrides the nodes that it
//! needs; each default visits the children in evaluation order. A child is passed as a slot, a
//! reference to its pointer, so that the pass can replace it. A visited slot is never null. Not
//! thread-safe for one program.
#pragma once

#include "semantics/program/program.hpp"

namespace janus::semantics {

class Visitor {
public:
    Visitor() = default;
    Visitor(Visitor const&) = delete;
    Visitor& operator=(Visitor const&) = delete;
    virtual ~Visitor() = default;

    virtual void visit(Expr*& slot);
    virtual void visit(Stmt*& slot);
    virtual void visit(Pattern*& slot);
    /// Called where a local is declared by a `let`, a pattern, a `catch` or a parameter list.
    virtual void bind(Local& local);
    /// Visits the parameters, the default values and the body of a function or closure.
    virtual void visit_function(Function& function);
};

/// Visits the direct children of the node. The visitor decides whether to descend further.
void for_each_child(Expr& node, Visitor& visitor);
void for_each_child(Stmt& node, Visitor& visitor);
void for_each_child(Pattern& node, Visitor& visitor);

/// Visits each top-level expression and pattern of the program once: function bodies, defaults,
/// initialisers, hooks, arms, and the options and arguments of supervisors. Closures are reached
/// through the expressions that create them.
void for_each_root(Program& program, Visitor& visitor);

/// Visits the top-level expressions and patterns of one actor or one supervisor.
void for_each_root(Actor& actor, Visitor& visitor);
void for_each_root(Supervisor& supervisor, Visitor& visitor);

/// Returns whether `root` or a node below it passes the test for its kind of node. A null test
/// passes nothing. The search does not enter closures.
bool any_node(Expr& root, bool (*test_expression)(Expr&), bool (*test_statement)(Stmt&) = nullptr);

/// Returns the locals that the pattern declares.
std::vector<Local*> locals_bound_by(Pattern& pattern);

} // namespace janus::semantics
