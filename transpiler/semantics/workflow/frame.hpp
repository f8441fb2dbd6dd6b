//! The frame is the struct in which a workflow stores its variables. It is flat, so that each
//! collection in it has a journal and is not written again at every step.
#pragma once

#include <unordered_map>

#include "semantics/workflow/machine.hpp"

namespace janus::semantics::workflow {

class StoredFrame final : private Visitor {
public:
    /// Declares the struct, and adds the fields of a workflow to the grain.
    StoredFrame(Machine const& machine, Nodes& nodes, Actor& grain);

    /// Replaces the stored locals in the code with members of the frame.
    void rewrite(Expr*& code) { visit(code); }

private:
    Local* add_field(std::string_view name, TypeRef type);
    Expr* member(Local const* local, Span span);
    Expr* read(Local const* local, Span span);
    void rewrite_let(Let const& let, Statements& code);
    void rewrite_block(Block& block);
    void copy_captures(Expr*& closure);

    using Visitor::visit;
    void visit(Expr*& slot) override;
    void visit_function(Function& function) override;
    void bind(Local& local) override;

    Machine const& machine_;
    Nodes& nodes_;
    Actor& grain_;
    Local* frame_ = nullptr;
    Local* input_ = nullptr;
    std::unordered_map<Local const*, Variable const*> variables_;
    std::unordered_map<Local const*, Field const*> members_;
    Statements* before_ = nullptr; // the statements before the one that is being rewritten
};

} // namespace janus::semantics::workflow
