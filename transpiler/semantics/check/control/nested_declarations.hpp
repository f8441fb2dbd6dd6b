//! Checks declarations inside a block. Types, traits and generic functions cannot capture
//! variables, so they are hoisted into a scope that encloses the block. Other functions become
//! named closures.
#pragma once

#include "semantics/check/body/part.hpp"

#include <map>
#include <vector>

namespace janus::semantics {

class NestedDeclarations : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Declares the hoisted items of a block in a new scope. Returns the previous scope, which the
    /// caller restores at the end of the block.
    ModuleScope* enter_declarations(std::vector<ast::Stmt const*> const& statements);
    Stmt* nested_declaration(ast::DeclStmt const& syntax);
    /// Checks a call of a nested function. Returns null if the local is not a nested function.
    Expr* call(Local* local, CallArguments const& arguments, Span name);

private:
    Stmt* nested_function(ast::Function const& function, Span span);

    std::map<Local const*, ast::Function const*> nested_functions_;
};

} // namespace janus::semantics
