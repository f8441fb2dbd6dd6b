//! The call of a known function: its arguments, type arguments and result.
#pragma once

#include "semantics/check/body/part.hpp"
#include "semantics/program/substitute.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace janus::semantics {

class FunctionCalls : public BodyPart {
public:
    using BodyPart::BodyPart;

    Expr* call_overloads(std::vector<Function*> const& overloads, CallArguments const& arguments,
                         TypeRef expected, std::vector<TypeRef> const& type_arguments,
                         std::string_view name);
    TypeRef result_of(Function& function, Span span);
    Expr* call_function(Function& function, CallArguments const& arguments, TypeRef expected,
                        std::vector<TypeRef> const& type_arguments, TypeRef static_owner = nullptr);
    /// Which written argument goes to which parameter; null where a default is used. False if it
    /// cannot be.
    bool place_arguments(Function const& function, CallArguments const& arguments,
                         std::vector<ast::Argument const*>& placed);
    /// For a call that is made later, by a task or when its scope ends: evaluates its arguments
    /// now.
    std::vector<Let*> evaluate_arguments(Expr& call);
    /// Fresh variables for the function's own type parameters and those of the type around it.
    Substitution instantiate(Function const& function, TypeRef owner,
                             std::vector<TypeRef> const& type_arguments,
                             std::vector<TypeRef>& variables, Span span);
    /// Bounds can only be checked when all types are known: at the end of the body.
    void check_bounds(Function const& function, Substitution const& substitution, Span span);

private:
    Expr* argument(Function const&, Local const& parameter, ast::Expr const* written, TypeRef);
    Expr* function_argument(Function const& callee, ast::Expr const* written, TypeRef type);
    void check_receiver_mutation(Function& function, CallArguments const& arguments);
    Expr* report_bad_arguments(Function const& function, CallArguments const& arguments);
    void add_trait_arguments(Trait const& trait, TypeRef type, Substitution& known, Span span);
    void infer_from_bounds(Function const& function, Substitution const& substitution);

    /// A type that is not what a function of the library needs.
    struct ArgumentMismatch {
        std::string wanted;
        TypeRef found = nullptr;
    };
    /// Matches the receiver with the type that a method of the library has written for `self`.
    void match_receiver(Function const& function, Substitution const& substitution,
                        TypeRef receiver, Span span);
    /// Infers the `T` of each bound `Iterable[T]`, as far as the collections' types are known.
    std::optional<ArgumentMismatch> infer_elements(Function const& function,
                                                   Substitution const& substitution);
    /// Reports the misfit, and keeps the call's open type parameters from being reported as well.
    void abandon(Function const& function, Substitution const& substitution,
                 ArgumentMismatch const& mismatch, Span span);
    /// Checks a text that is given to a method of `String`. A character may stand for it.
    Expr* string_argument(ast::Expr const* written);
    /// Returns `fn(A, B) -> R` for `fn((A, B)) -> R` if the tuple has so many parts, and otherwise
    /// the function type itself.
    TypeRef spread_to(TypeRef function, std::size_t parameters);
};

} // namespace janus::semantics
