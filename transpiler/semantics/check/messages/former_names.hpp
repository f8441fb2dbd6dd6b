//! Reads `@was` before a statement. It gives the names under which a workflow stores the variables
//! that the statement declares, and the name of the step in the statement's head.
#pragma once

#include "semantics/check/body/part.hpp"

#include <span>

namespace janus::semantics {

/// What checking one written statement has produced.
struct CheckedStatement {
    std::span<Stmt* const> code;    ///< Is empty if the statement has an error.
    std::span<Local* const> locals; ///< Includes the locals of its nested blocks.
};

class FormerNames : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Sets `stored_as` of the variables and of the step that the annotations of `syntax` name.
    void apply(ast::Stmt const& syntax, CheckedStatement checked);

private:
    void name_variables(std::vector<Local*> const& variables,
                        std::vector<ast::Argument const*> const& names, Span annotation);
    void name_step(std::vector<Call*> const& steps, ast::Argument const& name, Span annotation);
};

} // namespace janus::semantics
