//! Checks a call of a known function: its arguments, its type arguments and its result.
#pragma once

#include "semantics/check/body/part.hpp"
#include "semantics/program/type.hpp"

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
    /// Stores in `placed` the argument for each parameter, or null where the default is used.
    /// Returns false if the arguments do not match the parameters.
    bool place_arguments(Function const& function, CallArguments const& arguments,
                         std::vector<ast::Argument const*>& placed);
    /// Prepares a call that a task or a `defer` makes later. Returns the `let`s that evaluate its
    /// arguments now, and makes the call use those locals.
    std::vector<Let*> evaluate_arguments(Expr& call);
    /// Creates fresh type variables for the type parameters of the function and of its owner.
    Substitution instantiate(Function const& function, TypeRef owner,
                             std::vector<TypeRef> const& type_arguments,
                             std::vector<TypeRef>& variables, Span span);
    /// Queues the call's trait bounds to be checked at the end of the body, when all types are
    /// known.
    void check_bounds(Function const& function, Substitution const& substitution, Span span);
    /// Returns an error node if the function stands for a Zig declaration that Janus cannot use.
    /// Otherwise returns null.
    Expr* refuse_graft(Function const& function, Span span);

private:
    /// Checks the first argument of `stand_in`, and makes `type` the type of its stand-ins.
    Expr* replaced_function(ast::Expr const* written, TypeRef type);
    /// Checks the second argument of `http.api`, which lists the names of grains.
    NodeList<Actor*> exposed_grains(ast::Expr const* written);
    Expr* argument(Function const&, Local const& parameter, ast::Expr const* written, TypeRef);
    Expr* function_argument(Function const& callee, ast::Expr const* written, TypeRef type);
    void check_receiver_mutation(Function& function, CallArguments const& arguments);
    Expr* report_bad_arguments(Function const& function, CallArguments const& arguments);
    void add_trait_arguments(Trait const& trait, TypeRef type, Substitution& known, Span span);
    void infer_from_bounds(Function const& function, Substitution const& substitution);

    /// An argument or receiver whose type a library function does not accept.
    struct ArgumentMismatch {
        std::string wanted;
        TypeRef found = nullptr;
    };
    /// Unifies the receiver with the type that a library method declares for `self`.
    void match_receiver(Function const& function, Substitution const& substitution,
                        TypeRef receiver, Span span);
    /// Infers the `T` of each bound `Iterable[T]`, as far as the collections' types are known.
    std::optional<ArgumentMismatch> infer_elements(Function const& function,
                                                   Substitution const& substitution);
    /// Reports the mismatch, and suppresses follow-up errors about the call's unresolved type
    /// parameters.
    void abandon(Function const& function, Substitution const& substitution,
                 ArgumentMismatch const& mismatch, Span span);
    /// Checks an argument that may be any collection. A value with a method `next` becomes an
    /// iterator that advances a copy of the value.
    Expr* collection_argument(ast::Expr const* written, TypeRef type);
    /// Checks a string argument of a `String` method. A character is accepted as well.
    Expr* string_argument(ast::Expr const* written);
    /// Returns `fn(A, B) -> R` for `fn((A, B)) -> R` if the tuple has `parameters` elements, and
    /// otherwise the function type itself.
    TypeRef spread_to(TypeRef function, std::size_t parameters);
};

/// Records for an editor that a call is of `function`, and which parameters its arguments name.
void record_callee(Environment& environment, Function const& function,
                   CallArguments const& arguments);

} // namespace janus::semantics
