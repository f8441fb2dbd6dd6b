//! Turns a pattern into conditions and bindings.
#pragma once

#include "lowering/bodies/part.hpp"

namespace janus::lowering {

/// The conditions under which a pattern matches, and the expression for each name that it binds.
struct Bindings {
    std::vector<cpp::Expr> conditions;
    std::vector<std::pair<semantics::Local*, cpp::Expr>> locals;
};

/// Joins the conditions with `&&`. Returns `true` if there are none.
cpp::Expr all_of(std::vector<cpp::Expr> conditions);
/// Returns whether the expression of a binding makes a new list or new bytes for a `..rest`.
bool is_rest_of_list(cpp::Expr const& path);

class Patterns : BodyPart {
public:
    using BodyPart::BodyPart;

    /// Appends the conditions under which the pattern matches `subject`, and the names that it
    /// binds. The subject of a tuple pattern may be a braced list of its elements.
    void test(semantics::Pattern& pattern, cpp::Expr const& subject, Bindings& bindings);
    void test_fields(semantics::CasePattern const& pattern, cpp::Expr const& payload,
                     Bindings& bindings);

private:
    void test_literal(semantics::LiteralPattern& pattern, cpp::Expr const& subject,
                      Bindings& bindings);
    /// Returns the sum value inside `whole`, which may be one of several protocols or an open
    /// error.
    cpp::Expr own_value(semantics::CasePattern const& pattern, cpp::Expr const& whole);
    void test_case(semantics::CasePattern& pattern, cpp::Expr const& whole, Bindings& bindings);
    void test_bits(semantics::BitsPattern const& pattern, cpp::Expr const& subject,
                   Bindings& bindings);
    void test_list(semantics::ListPattern& pattern, cpp::Expr const& subject, Bindings& bindings);
    /// Binds each name of an or-pattern to its value in the first alternative that matches.
    void test_either(semantics::ManyPattern& pattern, cpp::Expr const& subject, Bindings& bindings);
};

} // namespace janus::lowering
