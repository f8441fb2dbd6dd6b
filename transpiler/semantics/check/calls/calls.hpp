//! The checkers of calls, and of functions that are used as values.
#pragma once

#include "semantics/check/body/part.hpp"

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace janus::semantics {

/// Checks a call by dispatching on its callee: a function, a value, a type, a case or an actor.
class Calls : public BodyPart {
public:
    using BodyPart::BodyPart;

    Expr* call(ast::Call const& expression, TypeRef expected);
    /// Returns the overloads of `f` in `f[T](…)` or `conv.to[T](…)`, or null if the brackets index
    /// a value.
    std::vector<Function*> const* generic_functions(ast::Expr const* callee);
    /// Checks a call whose callee is a type, such as `UserId("ann")` or `Id[User](7)`.
    Expr* call_type(ast::Call const& expression, ast::Name name, TypeRef type, TypeRef expected);
    /// Checks the arguments of an invalid call, only to report the errors inside them.
    void check_each(ast::List<ast::Argument> arguments);
    Expr* call_value(Expr* callee, CallArguments const& arguments);
    Expr* pipe(ast::Pipe const& expression, TypeRef expected);

private:
    Expr* call_by_kind(ast::Call const& expression, TypeRef expected);
    Expr* call_name(ast::Call const& expression, ast::Name name, TypeRef expected);
    /// Reports a call such as `Set[String]()`. Returns null if `name` is not a collection's type.
    Expr* call_collection(ast::Call const& expression, ast::Name name);
    Expr* method_as_function(ast::Call const& expression, ast::Name name, TypeRef expected);
};

/// Checks the calls `value.f(…)`, `Type.f(…)` and `module.f(…)`.
class Methods : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Checks the arguments of an invalid call, except closures, to report the errors inside them.
    void check_for_errors_only(CallArguments const& arguments);
    Expr* call_method(Expr* receiver, ast::Name name, CallArguments const& arguments,
                      TypeRef expected);
    Expr* call_member(ast::Call const& expression, ast::Member const& callee, TypeRef expected,
                      std::vector<TypeRef> const& type_arguments = {});
    /// Checks `value.method[T](…)`, or `function[T](…)` of the enclosing actor. Returns null if the
    /// brackets hold a value, as in `self.handlers[0](…)`.
    Expr* call_with_type_arguments(ast::Call const& expression, ast::Index const& callee,
                                   TypeRef expected);
    /// Checks `Type.function(…)`, `Type.Case(…)` or `void.ok()`.
    Expr* call_static(TypeRef type, CallArguments const& arguments, ast::Name name,
                      TypeRef expected);
    /// Returns a member that the prelude declares for a numeric type, such as `f64.NAN` or
    /// `u8.is_ascii`, or null.
    Function* numeric_member(TypeRef type, std::string_view name) const;
    /// Returns whether the number and the names of the arguments suit one of the functions.
    bool any_takes(std::vector<Function*> const& functions, CallArguments const& arguments);

private:
    Expr* call_written_method(Expr* receiver, ast::Name name, CallArguments const& arguments,
                              TypeRef expected);
    Expr* call_free_function(Expr* receiver, ast::Name name, CallArguments const& arguments,
                             TypeRef expected);
    Expr* with_expected_error(Expr* result, TypeRef expected);
    bool holds_function(TypeRef type, Field const& field);
    bool finds_method(TypeRef type, std::string_view name);
    Expr* call_one_of(std::vector<Function*> const& methods, Expr* receiver, ast::Name name,
                      CallArguments const& arguments, TypeRef expected);
    std::vector<Function*> functions_taking(TypeRef type, std::string_view name);
    std::vector<Function*> functions_taking(TypeRef type, Symbol const& symbol);
    bool is_shadowed(Function const& method, Expr* receiver, CallArguments const& arguments);
    Expr* not_dynamic(Function const& method, TypeRef type, ast::Name name);
    Expr* value_method(Expr* receiver, ast::Name name, CallArguments const& arguments);

    Expr* stored_keys(Actor const& grain, ast::Call const& expression, ast::Name name);
    Expr* start_declared(ActorClass const& named, ast::Call const& expression, ast::Name name);
    Expr* no_function_of_type(TypeRef type, ast::Name name);
};

/// Overload resolution: chooses which of several functions with the same name a call refers to.
class Overloads : public BodyPart {
public:
    using BodyPart::BodyPart;

    Function* choose(std::vector<Function*> const& overloads, CallArguments const& arguments,
                     std::string_view name);

private:
    bool may_satisfy_bounds(TypeRef type, Type const& wanted);
    int score_receiver(Function const& function, TypeRef given);
    int score_argument(Function const& function, TypeRef wanted, ast::Expr const* value);
    int score_candidate(Function const& function, CallArguments const& arguments);
};

/// Checks a call of a known function: its arguments, its type arguments and its result.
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
    Expr* argument(Function const& function, Local const& parameter, ast::Expr const* written,
                   TypeRef type);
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

/// Checks uses of the standard library, both through its modules, as in `math.sqrt(…)`, and as
/// methods, as in `5.seconds`.
class LibraryCalls : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Returns the library module that a path such as `math` or `std.math` names, or an empty
    /// string.
    std::string library_named(ast::Expr const* path);
    /// Checks a constant such as `math.PI`, or a library function that is used as a value. Returns
    /// null if `library` is empty or the name is a type.
    Expr* library_value(std::string_view library, ast::Name name, Span span, TypeRef expected);
    /// Returns whether the expression is the `Error` in `Error.name`, which creates an undeclared
    /// error.
    bool names_open_error(ast::Expr const* expression);
    Expr* open_error(ast::Name name, ast::List<ast::Argument> arguments, Span span);
    /// Checks `log.info(…)`, `cluster.idle()`, `Error.name(…)` or `math.sqrt(…)`. Returns null if
    /// `space` is not such a namespace.
    Expr* namespace_call(ast::Call const& expression, ast::Expr const* space, ast::Name name,
                         TypeRef expected, std::vector<TypeRef> const& type_arguments);
    /// Checks an intrinsic that is called as a method, such as `x.abs()` or `s.println()`. Returns
    /// null for other names.
    Expr* intrinsic_method(Expr* receiver, ast::Name name, CallArguments const& arguments);
    /// Expands the `println` of `xs.each(println)` to `|x| println(x)`. Returns null if the name is
    /// not an intrinsic or no function is expected.
    Expr* intrinsic_value(ast::Name name, TypeRef expected);
    /// Checks a duration such as `5.seconds`. Returns null unless `count` is an integer and `unit`
    /// is a unit of time.
    Expr* duration(Expr* count, ast::Name unit, Span span);
    Expr* absolute(Expr* value, Span span);
    Expr* minimum_of(Intrinsic which, Expr* left, Expr* right, Span span);

private:
    Expr* not_in_cluster(ast::Name name);
    Expr* library_call(ast::Call const& expression, std::string_view library, ast::Name name,
                       TypeRef expected);
    Expr* not_in_library(std::string_view library, ast::Name name, Code code);
};

/// Checks calls of the built-in functions that have no ordinary signature, such as `println`,
/// `assert` and `Ok`.
class Intrinsics : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Returns `?i64` if the value is a bare `null`, and null otherwise. It lets such a
    /// value be printed although its type cannot be inferred.
    TypeRef type_of_null(ast::Expr const* value);
    std::vector<Expr*> values(ast::List<ast::Argument> arguments);
    Expr* intrinsic_call(ast::Call const& expression, std::string_view name, TypeRef expected);

    /// Returns the value if it can be converted to a string, and otherwise reports an error.
    Expr* displayed(Expr* value);
    Expr* log_call(std::string_view level, ast::Call const& expression);

private:
    Expr* wrapper_call(ast::Call const& expression, std::string_view name, TypeRef expected);
    Expr* error_wrapper(ast::Call const& expression, TypeRef result);
    Expr* minimum(Intrinsic which, ast::Call const& expression);
    Expr* lookup_call(ast::Call const& expression);
    Expr* storage_call(ast::Call const& expression, std::string_view name);
    Expr* print_call(Intrinsic which, ast::Call const& expression);
    Expr* log_message(ast::Expr const* expression);
    Expr* assert_call(ast::Call const& expression);
};

/// Checks the closures `|x| …` and `fn (x) do … end`.
class Closures : public BodyPart {
public:
    using BodyPart::BodyPart;

    Expr* closure(ast::Closure const& expression, TypeRef expected);
    /// Makes a closure without parameters, whose body is the expression that `check_value` returns.
    Expr* closure_around(Span span, std::function<Expr*()> const& check_value);

private:
    TypeRef closure_result(Frame const& frame, Expr*& body, bool known);
    std::vector<Stmt*> closure_parameters(Function& function, ast::Closure const& expression,
                                          TypeRef wanted);
};

/// Checks a function that is used as a value. The expected type selects the overload and determines
/// the type arguments.
class FunctionValues : public BodyPart {
public:
    using BodyPart::BodyPart;

    Expr* function_value(std::vector<Function*> const& overloads, Span span, TypeRef expected);
    /// Returns the parameter's type as it appears in a function type, where `&mut` is a reference
    /// type.
    TypeRef parameter_type(Local const& parameter, TypeRef type);
    std::vector<TypeRef> written_types(ast::List<ast::IndexArgument> arguments);
    /// Checks a value such as `id[i64]`. Returns null if the brackets index a value.
    Expr* instantiated(ast::Index const& expression);
    /// Expands `Type.function` to `|x| Type.function(x)`. Returns null if the type has no such
    /// function.
    Expr* function_of_type(TypeRef type, ast::Member const& expression, TypeRef expected);
    /// Expands an operator such as `+` to `|left, right| left + right`.
    Expr* operator_value(ast::OperatorReference const& expression, TypeRef expected);
    /// Checks the closure `|a, b| callee(a, b)`, which has one parameter for each of the `names`.
    Expr* forwarding_closure(ast::Expr* callee, Names const& names, TypeRef expected);

private:
    Expr* closure_of(Names const& names, ast::Expr* value, TypeRef expected);
    Expr* function_reference(Function& function, std::vector<TypeRef> const& type_arguments,
                             Span span);
    TypeRef not_a_type(ast::IndexArgument const& argument);
};

/// Returns a diagnostic for the first unknown name, repeated name, or positional argument after a
/// named one. `parameters` lists, in order, the parameters that a caller may pass. `callee` is the
/// function's name as the diagnostic should show it.
std::optional<Diagnostic> find_naming_error(std::string const& callee, Names const& parameters,
                                            ast::List<ast::Argument> arguments);

} // namespace janus::semantics
