//! Lowers `if`, blocks, jumps, and the handling of errors and missing values.
#pragma once

#include "lowering/bodies/part.hpp"

namespace janus::lowering {

class ControlFlow : BodyPart {
public:
    using BodyPart::BodyPart;

    void if_(semantics::Expr& expression, Target const& target);
    void block(semantics::Expr& expression, Target const& target);
    void jump(semantics::Expr& expression);
    cpp::Expr propagate(semantics::Expr& expression, Use use);
    /// Evaluates a result or an option into a variable, whose name it stores in `name`. Returns the
    /// expression for the content, which is valid only after a check for success.
    cpp::Expr attempt(semantics::Expr& operand, std::string& name);
    void catch_(semantics::Expr& expression, Target const& target);
    void coalesce(semantics::Expr& expression, Target const& target);
    void option_chain(semantics::Expr& expression, Target const& target);

private:
    void return_(semantics::Jump& jump);
    void throw_error(cpp::Expr error);
    void leave_with_error(semantics::Propagate const& propagate, std::string const& attempt);
    Target option_target(Target const& target);
    cpp::Expr none_result() const;
};

} // namespace janus::lowering
