//! Decides which calls a code graph inlines, and makes the terms for all other code that it runs.
#pragma once

#include "semantics/workflow/graph_writer.hpp"

namespace janus::semantics::workflow {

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
