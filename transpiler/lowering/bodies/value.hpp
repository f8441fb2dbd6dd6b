//! Lowers variables, literals and constructors, and dispatches all other expressions.
#pragma once

#include "lowering/bodies/part.hpp"

namespace janus::lowering {

/// Returns the C++ name of a case, which must differ from the other names in the struct of its sum
/// type: the struct's own name, `Case`, `value` and `serialize`.
std::string case_name(semantics::Case const& one, semantics::Variants const& owner);
/// Returns the type of a case's payload, with `typename` where C++ needs it.
std::string case_type(ModuleContext const& module, semantics::TypeRef owner,
                      semantics::Case const& one);

class Values : BodyPart {
public:
    using BodyPart::BodyPart;

    /// Returns the expression in C++, after adding the statements that must run before it.
    cpp::Expr value(semantics::Expr& expression, Use use = use_read);
    /// Works like `value`, without the special cases for `void`, `never` and trait objects.
    cpp::Expr written(semantics::Expr& expression, Use use = use_read);
    cpp::Expr global_variable(semantics::Global const& variable) const;
    /// Returns the C++ expression to which a local is bound.
    cpp::Expr spelled(semantics::Local const& local, source::Span span);
    /// Returns whether C++ sees the expression as `const`. Returns false if in doubt.
    bool is_constant(semantics::Expr const& expression) const;
    /// Returns the access to an element. Fixed arrays need an explicit bounds check. With `reads`,
    /// a list or map is accessed with `at`, because its non-const `[]` would first copy shared
    /// elements.
    cpp::Expr element(semantics::Index const& made, cpp::Expr base, cpp::Expr at, bool reads);
    /// Returns `?:` or `unwrap_or` for an `if`, `??` or `catch` that needs no statements.
    std::optional<cpp::Expr> simple_branching(semantics::Expr& expression, Use use);

private:
    cpp::Expr global(semantics::Global const& read) const;
    cpp::Expr local(semantics::Expr const& expression, Use use);
    cpp::Expr field(semantics::Expr& expression, Use use);
    cpp::Expr interpolation(semantics::Expr& expression);
    cpp::Expr record(semantics::Expr& expression);
    cpp::Expr enum_case(semantics::Expr& expression);
    /// Returns a value of the whole sum type if `whole`, and otherwise only the case, as `send`
    /// takes it.
    cpp::Expr construct_case(semantics::Expr& expression, bool whole);
    cpp::Expr map(semantics::Expr& expression);
    cpp::Expr composed_value(semantics::Expr& expression, Use use);
    cpp::Expr branching_value(semantics::Expr& expression, Use use);
    cpp::Expr literal_of(std::string type, std::span<semantics::Expr* const> elements,
                         OperandOrder order);

    bool sends_ = false; // the value being lowered goes into a message
};

} // namespace janus::lowering
