//! Lowers calls of functions, methods and function values, and the waits for their results.
#pragma once

#include "lowering/bodies/part.hpp"

namespace janus::lowering {

/// Suggested names for the two temporaries of a wait.
struct AwaitNames {
    std::string awaitable;
    std::string result = "result";

    static AwaitNames of_call(std::string_view callee)
    {
        return {temporary_name(callee, "task"), temporary_name(callee, "result")};
    }
    static AwaitNames of_request(std::string_view message)
    {
        return {temporary_name(message, "request"), temporary_name(message, "reply")};
    }
};

/// The variable that the result of a wait initialises, so that no temporary is needed.
struct ResultVariable {
    std::string name; // empty for a temporary, or `discarded_result`
    std::string type;
    std::string task; // the name of the awaitable; if empty, it is chosen at its declaration
};

/// Returns the name of the variable, callee or message case that an expression is about, for naming
/// temporaries. Returns an empty string if there is none.
std::string_view name_hint(semantics::Expr const& expression);
/// Returns whether the function is the method `name` of `Reply`.
bool is_reply_method(semantics::Function const& function, std::string_view name);

class Calls : BodyPart {
public:
    using BodyPart::BodyPart;

    /// Returns and clears the variable that the next wait should initialise. Call it before
    /// lowering the operands, so that a wait among them does not use the variable.
    ResultVariable take_result_variable();
    cpp::Expr call(semantics::Expr& expression);
    cpp::Expr call_value(semantics::Expr& expression);
    cpp::Expr function_value(semantics::Expr& expression);
    /// Declares the awaitable, awaits it in a statement of its own, and returns the name of the
    /// result.
    cpp::Expr awaited(cpp::Expr operand, std::string const& type, AwaitNames const& hints,
                      semantics::TypeRef result, ResultVariable const& wanted);

private:
    std::string task_type(semantics::Expr const& call, std::string const& plain) const;
    /// Wraps the lambdas passed to parameters of kind `wanted` in their `janus::Function` type,
    /// because C++ gives each lambda a type of its own.
    void annotate_function_types(semantics::Call const& call, semantics::TypeKind wanted,
                                 std::vector<cpp::Expr>& parts) const;
    /// Evaluates named arguments in source order and returns them in parameter order.
    std::vector<cpp::Expr> in_written_order(semantics::Call& call,
                                            std::vector<Operand> const& wanted);
    /// Reserves the name of the task early if an argument is a closure that waits. That closure is
    /// part of the task's initialiser, so its own temporaries must not shadow the task.
    void name_task(semantics::Call const& call, ResultVariable& wanted);
    /// Returns the callee of a trait method: a static function of the trait for a `&dyn`, and a
    /// member of `janus::Impl` for a type parameter.
    /// Returns the template arguments of `http_api`, or an empty string for any other call.
    std::string grain_classes(semantics::Call const& call) const;
    std::string trait_method(semantics::Call const& call) const;
    /// Returns the name of a runtime or C++ function. A trailing `<>` is filled with the first type
    /// argument.
    std::string foreign_name(semantics::Function const& function,
                             std::span<semantics::TypeRef const> types) const;
    cpp::Expr call_builtin(semantics::Expr& expression);
    /// Lowers a static function of a library type, such as `Channel[T].buffered(3)`.
    cpp::Expr static_builtin(semantics::Call const& made, std::string const& name,
                             std::vector<cpp::Expr> arguments) const;
    semantics::TypeRef function_result(semantics::Call const& call) const;
    std::vector<Operand> arguments_of(semantics::Function const& function,
                                      std::span<semantics::Expr* const> arguments) const;
    std::string type_arguments(std::span<semantics::TypeRef const> arguments) const;
};

} // namespace janus::lowering
