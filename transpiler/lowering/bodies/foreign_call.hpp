//! Lowers the call of an `extern func`, which may run on the blocking pool or have a stand-in.
#pragma once

#include "lowering/cpp_statement.hpp"
#include "lowering/module_context.hpp"
#include "lowering/spelling/names.hpp"

namespace janus::lowering {

struct ForeignCall {
    semantics::Function const& function;
    std::string callee;
    std::vector<cpp::Expr> arguments;
    /// The types of the arguments and then of the result, which matter for a generic function.
    std::vector<semantics::TypeRef> types;
};

/// Returns the result of the call, or its task if the function waits.
cpp::Expr lower_foreign_call(ModuleContext const& module, LocalNames& names, ForeignCall call);

/// Does the same for a call of an `extern func`, or of a free function of the library.
cpp::Expr lower_native_call(ModuleContext const& module, LocalNames& names,
                            semantics::Call const& call, std::string const& callee,
                            std::vector<cpp::Expr> arguments);

} // namespace janus::lowering
