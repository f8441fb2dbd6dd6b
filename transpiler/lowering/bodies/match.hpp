//! Lowers `match` to a `switch` or to a chain of `if` statements.
#pragma once

#include "lowering/bodies/part.hpp"
#include "lowering/bodies/pattern.hpp"

namespace janus::lowering {

class Matches : BodyPart {
public:
    using BodyPart::BodyPart;

    void match(semantics::Expr& expression, Target const& target);
    /// Returns a block that declares the bindings and then lowers `body` into the target.
    Stmts arm_body(semantics::Expr& body, Bindings const& bindings, bool copy,
                   Target const& target);
    /// Returns the value to match. It is stored in a temporary unless it is a simple place.
    /// `is_changed` says that a guard may change the place between two tests.
    cpp::Expr subject(semantics::Expr& expression, bool is_changed = false);
    /// Declares the bindings that are `used`, as copies if `copy` and otherwise as references.
    void declare_bindings(Bindings const& bindings, bool copy, LocalUsage const& used);

private:
    bool changes_subject(semantics::Expr& code, semantics::Expr& matched);
    /// Declares a variable for each element of a matched tuple, and returns them as a braced list.
    cpp::Expr tuple_elements(semantics::Expr& tuple, bool is_changed);
    /// Declares a reference to each case of which several fields are used, and returns the bindings
    /// in terms of those references.
    Bindings with_named_cases(Bindings bindings, LocalUsage const& used);
    bool can_switch(semantics::Match const& match) const;
    void match_switch(semantics::Match& match, cpp::Expr const& subject, Target const& target);
    void match_chain(semantics::Match& match, cpp::Expr const& subject, Target const& target);
    /// Lowers an arm whose guard may leave the function, and so needs statements before its test.
    Stmts guard_with_jump(semantics::MatchArm& arm, Bindings const& bindings, bool copy,
                          Target const& target, std::string& taken);
    /// Appends the arms after a `guard_with_jump`, which run only if its arm was not taken.
    static void append_remaining_arms(Stmts& chain, Stmts rest, std::string const& taken);
    Stmts case_body(semantics::MatchArm& arm, cpp::Expr const& subject, bool copy,
                    Target const& target);
    /// Declares `auto const& [a, b] = payload;` and returns true if every field has a name.
    bool declare_structured(semantics::CasePattern const& pattern, cpp::Expr const& payload,
                            bool copy);
};

} // namespace janus::lowering
