//! Sends the value of an expression to its `Target`, as statements where C++ has no suitable
//! expression.
#pragma once

#include "lowering/bodies/part.hpp"

namespace janus::lowering {

/// Returns whether the expression is a variable or a part of a value. Such an expression has a C++
/// value even if its type is `void`.
bool is_stored_value(semantics::Expr const& expression);

class Targets : BodyPart {
public:
    using BodyPart::BodyPart;

    /// Adds the statement that delivers `value`, which was lowered from `from`, to the target.
    void finish(cpp::Expr value, semantics::Expr const& from, Target const& target);
    /// Completes the target with the result of a `void` expression.
    void finish_unit(Target const& target);
    /// Adds the statements that evaluate the expression and deliver its value to the target.
    void into(semantics::Expr& expression, Target const& target);
    /// Works like `into`, but returns the statements as the contents of a new C++ block.
    Stmts into_block(semantics::Expr& expression, Target const& target);
    /// Declares the variable of a `declare` target and returns a target that assigns to it. Other
    /// targets are returned unchanged.
    Target declare_first(Target const& target);
    /// Returns the value as a plain name, and stores it in a temporary if necessary.
    cpp::Expr through_local(semantics::Expr& expression, std::string_view hint);
    /// Returns whether the expression can be lowered without branching statements or waits.
    bool is_simple(semantics::Expr& expression) const;

private:
    /// Lowers a block among other statements, with braces if it declares something.
    void scoped_block(semantics::Expr& expression, Target const& target);
    bool into_converted(semantics::Convert& made, Target const& target);
};

} // namespace janus::lowering
