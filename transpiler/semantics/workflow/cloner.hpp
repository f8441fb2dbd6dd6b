//! Copies checked code. The copy has its own locals, loops and closures, and shares everything that
//! is declared outside of it.
#pragma once

#include <unordered_map>

#include "semantics/program/type.hpp"
#include "semantics/workflow/nodes.hpp"

namespace janus::semantics::workflow {

class Cloner final : private Visitor {
public:
    /// `types` has the type arguments of generic code.
    explicit Cloner(Nodes& nodes, Substitution types = {}) : nodes_(nodes), types_(std::move(types))
    {}

    /// Returns the copy of an expression or a pattern, or null for null.
    template <class Node> Node* copy(Node* node)
    {
        if (node) {
            visit(node);
        }
        return node;
    }
    /// Returns the local that takes the place of `local` in all later copies, or null for null.
    Local* renew(Local* local);
    /// Makes each later copy of a use of `local` a copy of `value` instead.
    void replace(Local const* local, Expr* value) { values_[local] = value; }

private:
    void visit(Expr*& slot) override;
    void visit(Stmt*& slot) override;
    void visit(Pattern*& slot) override;
    void visit_function(Function& function) override;

    Expr* copy_node(Expr const& node);
    Stmt* copy_let(Let const& let);
    /// Copies one node, and passes each of the named members to `detach`.
    template <class Node, class Base, class... Members>
    Node* shallow(Base const& node, Members... members);

    // These make a member of a new node independent of the original node.
    void detach(Local*& local) { local = renew(local); }
    void detach(TypeRef& type);
    void detach(Function*& closure);
    void detach(Stmt*& loop);
    void detach(Let*& let);
    template <class Element> void detach(NodeList<Element>& list);

    Nodes& nodes_;
    Substitution types_;
    std::unordered_map<Local const*, Local*> locals_;
    std::unordered_map<Local const*, Expr*> values_;
    std::unordered_map<Function const*, Function*> closures_;
    std::unordered_map<Stmt const*, Stmt*> statements_;
    // `Local::stands_for` shares nodes with the code, and lowering relies on their identity.
    std::unordered_map<Expr const*, Expr*> expressions_;
};

} // namespace janus::semantics::workflow
