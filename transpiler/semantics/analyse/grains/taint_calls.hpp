//! Computes what a call returns and changes, for `check_replied_secrets`. Not thread-safe.
#pragma once

#include "semantics/analyse/grains/taint.hpp"

namespace janus::semantics::taint {

/// Evaluates the calls that one activation makes. The functions for calls add to each argument what
/// is written through it.
class Calls {
public:
    Calls(FlowState& flow, Activation& caller) : flow_(flow), caller_(caller) {}

    /// Returns the result of a function, which for a method of a trait includes those of its impls.
    Value call(Callable callee, Expr const& site, std::vector<Value>& arguments);
    /// Calls everything that a function value may be.
    Value call_any(Value const& function, Expr const& site, std::vector<Value>& arguments);
    /// Returns the text of a value, which the program's own `Display` or `Show` may write.
    Value text_of(Value const& value, TypeRef type);
    /// Returns the field defaults that a zero value or a decoded value of the type may have.
    Value defaults_in(TypeRef type);

private:
    Value call_body(Callable callee, Expr const* site, std::vector<Value>& arguments);
    Value call_native(Function const& function, Expr const& site, std::vector<Value>& arguments);
    Value call_mailbox(Function const& method, Expr const& site, std::vector<Value>& arguments);
    Value run_callbacks(Function const& function, Expr const& site,
                        std::vector<Value> const& arguments, Value const& given);
    Value shown_of(Function const& function, Expr const& site, std::size_t parameter, Value value);
    Value read_from_runtime(Function const& function, Expr const& site);

    FlowState& flow_;
    Activation& caller_;
};

} // namespace janus::semantics::taint
