//! The checkers of literals, operators and conversions, and the dispatch on the kind of expression.
#pragma once

#include "semantics/check/body/part.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace janus::semantics {

/// Dispatches an expression to the checker for its kind. Type checking is bidirectional: `expected`
/// is the type that the context wants, or null. It is a hint, which the expression need not follow.
class Expressions : public BodyPart {
public:
    using BodyPart::BodyPart;

    Expr* value_or_effect(ast::Expr const* expression, Want want, TypeRef expected);
    /// Checks a time, which is a `Duration` or a number of milliseconds (of seconds for options
    /// such as `max_seconds`). With `as_number`, a `Duration` is converted to milliseconds.
    Expr* check_time(ast::Expr const* expression, bool as_number = false);

private:
    Expr* by_kind(ast::Expr const* expression, Want want, TypeRef expected);
    Expr* comptime(ast::Wrapped const& expression, Want want, TypeRef expected);
};

/// Checks the literals for numbers, strings, lists, tuples and tables.
class Literals : public BodyPart {
public:
    using BodyPart::BodyPart;

    Expr* integer(ast::IntLiteral const& literal, TypeRef expected);
    Expr* floating(ast::FloatLiteral const& literal, TypeRef expected);
    Expr* string(ast::StringLiteral const& literal);
    Expr* interpolation(ast::Interpolation const& literal);
    /// Returns the type of `made` as a hint for its sibling elements or branches, or null if that
    /// type is not a useful hint.
    TypeRef known_type(Expr const* made) const;
    /// Returns the element type of a list, array or slice, looking through options and results, or
    /// null.
    TypeRef list_element(TypeRef expected);
    Expr* array(ast::Many const& literal, TypeRef expected);
    Expr* array_repeat(ast::ArrayRepeat const& literal, TypeRef expected);
    Expr* tuple(ast::Many const& literal, TypeRef expected);
    Expr* table(ast::Table const& literal, TypeRef expected);
    /// Notes that the tables in this argument become JSON, so that their values may differ in type.
    void mark_json_objects(ast::Expr const* argument);
    /// Reports the character literals whose type nothing in the body has decided.
    /// With `part`, reports only those inside that span.
    void warn_of_numeric_characters(Span part = {});
};

/// Checks the struct literals `Name { … }`, including literals of undeclared structs.
class Structs : public BodyPart {
public:
    using BodyPart::BodyPart;

    Expr* struct_literal(ast::Literal const& literal, TypeRef expected);
    /// Checks the fields of a literal, which may be named, shorthand or positional.
    Expr* construct(TypeRef type, ast::List<ast::FieldInit> fields, Span span);

private:
    Expr* literal_of_path(ast::Literal const& literal, std::vector<TypeRef> arguments,
                          TypeRef expected);
    Expr* record_literal(ast::Literal const& literal);
    Expr* undeclared_literal(ast::Literal const& literal);
    void unknown_struct_field(Struct const& structure, ast::Name name, Span value);
    std::string fill_from_defaults(TypeRef type, std::vector<Expr*>& values, Expr* base, Span span);
    std::vector<Stmt*> evaluate_once(std::vector<Expr*>& values, Expr*& base);
    Expr* constructed(TypeRef type, std::vector<Expr*>& values, Expr* base, bool unknown,
                      Span span);
};

/// Checks the values of enums, messages and errors, such as `.Red` and `Shape.Circle { … }`.
class Cases : public BodyPart {
public:
    using BodyPart::BodyPart;

    Case const* find_case(TypeRef type, std::string_view name) const;
    /// Finds a case as the source names it, and records the name for an editor.
    Case const* named_case(TypeRef type, ast::Name name);
    /// Returns the variants type in `expected`, looking through options and results, or null.
    TypeRef variants_of_expected(TypeRef expected) const;
    /// Checks a case that is written without a payload.
    Expr* bare_case(TypeRef type, Case const& case_, Span span);
    /// Checks a case that is named as a value. One with a payload is the function that makes it,
    /// if a function may be meant.
    Expr* case_or_function(TypeRef type, Case const& case_, Span span, TypeRef expected);
    /// Returns the variants type that the expected function returns, or null.
    TypeRef variants_of_result(TypeRef expected);
    /// Checks `Type.variants()`. Returns null for another name, or for a type without cases.
    Expr* all_cases(TypeRef type, ast::Name name, Span span);
    Expr* case_with_fields(TypeRef type, Case const& case_, ast::List<ast::FieldInit> fields,
                           Span span, bool reply_is_optional);
    /// Checks a case whose payload is in parentheses, such as `Num(5)` or `.size(r)`.
    Expr* case_with_arguments(TypeRef type, Case const& case_, CallArguments const& arguments,
                              bool reply_is_optional);
    Expr* enum_literal(ast::Literal const& literal, TypeRef expected);
    Expr* unknown_case(TypeRef type, ast::Name name);

private:
    struct GivenFields {
        std::vector<Expr*> values; ///< One for each field of the case, or null if it is omitted.
        bool has_unknown_field;
    };

    GivenFields check_given_fields(TypeRef type, Case const& case_,
                                   ast::List<ast::FieldInit> fields, bool reply_is_optional);
    std::optional<Diagnostic> describe_missing_fields(TypeRef type, Case const& case_,
                                                      std::vector<Expr*> const& values, Span span,
                                                      bool reply_is_optional);
};

/// Supplies the default values of the fields and parameters that a literal or a call omits.
class Defaults : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Returns the field's default value, or null if it has none. In a generic type the default is
    /// checked again for each use, because only the use knows the type arguments.
    Expr* default_of_field(Field const& field, TypeRef owner, Span span);
    /// Returns the default value of parameter `at`. `known` holds the call's type arguments.
    Expr* default_of_parameter(Function& function, std::size_t at, Substitution const& known);

private:
    Expr* check_in_context(ast::Expr const* value, TypeContext where, TypeRef type);
};

/// Implicit conversions. docs/reference/language/types.md lists them.
class Coercions : public BodyPart {
public:
    using BodyPart::BodyPart;

    bool widens(TypeRef from, TypeRef to) const;
    bool error_fits(TypeRef from, TypeRef to);
    /// Returns whether the conversion views a list or an array as a slice, or copies a slice to a
    /// list.
    bool slices(TypeRef from, TypeRef to) const;
    /// Returns whether `from` converts implicitly to `to`. It binds no type variable.
    bool is_coercible(TypeRef from, TypeRef to);
    /// Converts an integer literal, or a block that ends with one, to the float type `numeric`.
    /// Returns null for other expressions.
    Expr* literal_as_float(Expr* literal, TypeRef numeric);
    /// Suppresses follow-up errors about a type that a reported error left unresolved.
    void poison(TypeRef type);
    /// Converts the expression to `expected`. Returns null if there is no implicit conversion.
    Expr* try_coerce(Expr* expression, TypeRef expected);
    Expr* coerce(Expr* expression, TypeRef expected);
    /// Adapts a function to the error type that `expected` declares, if it fails with fewer errors
    /// or returns nothing. Returns any other expression unchanged.
    Expr* widen_function(Expr* function, TypeRef expected);
    /// Returns the type that all branches convert to, or null if no branch has a value.
    TypeRef common_type(std::vector<Expr*> const& branches);
    Expr* mismatch(Expr* expression, TypeRef expected);
    /// Converts the value to the trait object `type`, or reports that it lacks the trait.
    Expr* dynamic(Expr* value, TypeRef type);
    /// Checks `&x` or `&mut x` where the trait object `type` is wanted.
    Expr* dynamic_reference(ast::Unary const& expression, TypeRef type);

private:
    void explain_collection(Diagnostic& problem, TypeRef from, TypeRef to);
    Expr* coerce_to_sql(Expr* expression, TypeRef to);
    bool is_open_closure_result(TypeRef option);
    Expr* coerce_handle(Expr* expression, TypeRef from, TypeRef to);
    Expr* with_result(Expr* function, TypeRef result);
};

/// Returns the value. If it converts a place to a trait object, the object is made to borrow the
/// place instead of copying it, as the argument of a `&dyn` parameter does.
Expr* as_argument(Expr* value);

/// Checks unary and binary operators, ranges and `as`.
class Operators : public BodyPart {
public:
    using BodyPart::BodyPart;

    Expr* unary(ast::Unary const& expression, TypeRef expected);
    Expr* boolean(ast::Expr const* expression);
    Expr* cast(ast::Cast const& expression);
    Expr* range(ast::Range const& expression);
    /// `assigns` is set for `a += b`, which also appends to a string, bytes or a list.
    Expr* binary(ast::Binary const& expression, TypeRef expected, bool assigns = false);
    /// Gives a diverging value the type `type`, because the generated C++ needs a type even for the
    /// first argument of `min(todo(), 1)`. Returns other values unchanged.
    Expr* with_type(Expr* value, TypeRef type);
    Expr* bad_operands(BinaryOp op, Expr* left, Expr* right, Span span);

    /// Converts both operands to one type by adapting literals and widening the narrower operand.
    /// Returns false if there is no such type.
    bool make_equal(Expr*& left, Expr*& right);
    /// Converts the operands of `<`, `min` or `max` to one type. Returns false unless that type is
    /// ordered.
    bool make_ordered(Expr*& left, Expr*& right);
    /// Widens a narrow integer to the type of an accumulator that is not yet inferred, or returns
    /// null. This keeps `var sum := 0` from becoming a `u8` only because a `u8` is the first thing
    /// added to it. An `i32` does not count as narrow, because programs choose it deliberately.
    Expr* widen_to_open(Expr* narrow, Expr const* open);
    /// Handles an operation with a diverging operand, such as `1 + todo()`. Returns a block that
    /// evaluates the operands up to the diverging one, or null if neither diverges.
    Expr* diverging_operation(Expr* left, Expr* right, Span span);

private:
    Expr* coalesce(ast::Binary const& expression, TypeRef expected);
    Expr* logical(ast::Binary const& expression);
    Expr* comparison(BinaryOp op, Expr* left, Expr* right, Span span);
    Expr* binary_node(BinaryOp op, Expr* left, Expr* right, Span span);
    Expr* arithmetic(BinaryOp op, Expr* left, Expr* right, Span span);
    Expr* shift(BinaryOp op, Expr* left, Expr* right, Span span);
    bool accumulates(Expr const& expression) const;
    Expr* time_arithmetic(BinaryOp op, Expr* left, Expr* right, Span span);
    Expr* time_function(std::string_view name, std::vector<Expr*> operands, Span span);
    Expr* as_factor(Expr* value);
    bool is_duration(Expr const* value) const;
};

} // namespace janus::semantics
