//! The checkers of names, members and places.
#pragma once

#include "semantics/check/body/part.hpp"

#include <string_view>
#include <vector>

namespace janus::semantics {

/// Name lookup: resolves a name or a qualified path.
class Lookup : public BodyPart {
public:
    using BodyPart::BodyPart;

    Expr* name(ast::NameExpr const& expression, TypeRef expected);
    Expr* named_local(Local* local, Span span);
    Expr* symbol_value(Symbol const& symbol, ast::Name name, TypeRef expected);
    /// Returns the symbol that a path names, or an empty symbol if a local shadows its first name.
    /// `following` is the name after the next dot, if any.
    Symbol path_symbol(ast::Expr const* expression, std::string_view following = {});
    /// Returns the symbol's type with fresh variables as its type arguments, as for the `Set` in
    /// `Set.new()`. They are inferred from the context.
    TypeRef with_open_arguments(Symbol const& symbol, Span span);
    /// Returns the type that a path such as `Color`, `Map[String, i64]` or `shapes.Circle` names,
    /// or null.
    TypeRef path_type(ast::Expr const* expression);
    /// Reports an undefined name. `syntax` is its call, if the only argument is a number.
    Expr* undefined(ast::Name name, Role role, ast::Call const* syntax = nullptr);
    /// Reports a call `module.name(…)` of a function that the module does not have.
    Expr* no_function_of_module(ModuleScope const& module, ast::Name name);
    /// Reports a use `module.name` of a name that the module does not have.
    Expr* no_value_of_module(ModuleScope const& module, ast::Name name);

private:
    std::vector<std::string_view> names_here(bool call);
    void suggest_name(Diagnostic& problem, ast::Name name, Role role);
};

/// Checks member access, indexing and slicing: `point.x`, `pair.0`, `list[i]` and `text[a..<b]`.
class Members : public BodyPart {
public:
    using BodyPart::BodyPart;

    Expr* member(ast::Member const& expression, TypeRef expected);
    /// Records for an editor which module or actor precedes the dot, if one does.
    void record_base(ast::Member const& expression);
    Expr* member_of_value(Expr* base, ast::Name name, Span span);
    /// Returns the type of a field, with the type arguments of `owner` substituted.
    TypeRef field_type(TypeRef owner, Field const& field);
    /// Returns whether the field is private to another file.
    bool is_hidden(TypeRef owner, Field const& field) const;
    /// Records that the source names a field, and reports a hidden one.
    void use_field(TypeRef owner, Field const& field, Span name);
    /// Reports a hidden field.
    void require_visible(TypeRef owner, Field const& field, Span use);
    Expr* tuple_index(ast::TupleIndex const& expression);
    /// Reports an unknown member. `call` is the span of the whole call, if the member is called.
    Expr* no_member(Expr* base, ast::Name name, Span call = {});
    Expr* index(ast::Index const& expression, TypeRef expected);
    /// Returns an array's length as a constant. The array expression is evaluated only if it may
    /// have side effects.
    Expr* array_length(Expr* array, Span span);
    /// Converts an array that receives a library method to a slice if the method changes it, and to
    /// a list otherwise. Returns other receivers unchanged.
    Expr* elements_of(Expr* array, Function const& method, Span span);
    /// Makes the value of `let part = xs[a..b]` a view if `xs` is a local `var`, as if its type had
    /// been written as `[]T`.
    void view_if_local_var(Expr* value);
    /// Makes `list[a..<b]` a view if the method changes it, so that `sort()` changes the list.
    /// Returns whether it has done so.
    bool view_if_mutated(Expr& receiver, std::string_view method);

private:
    void suggest_member(Diagnostic& problem, Expr const& base, ast::Name name, bool is_method,
                        Span call);
    Expr* element_of(Expr* base, ast::TupleIndex const& expression);
    Expr* index_of(Expr* base, ast::Index const& expression, TypeRef expected);
    Expr* slice_with_step(Expr* part, ast::Expr const* step);
    Expr* slice(Slice slice, TypeRef expected);
};

/// Returns the operand of `&mut e`, or null for other expressions.
ast::Expr const* borrowed_operand(ast::Expr const* expression);

/// Checks places, the expressions that can be assigned to, changed by a method, or borrowed with
/// `&mut`.
class Places : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Returns the local that contains the place, such as the `a` of `a.b.c`, or null. Sets
    /// `through_list` if the path has an index.
    Local* root_local(Expr* place, bool& through_list) const;
    /// Reports an error unless a method that changes its receiver may change this one.
    void require_place(Expr* receiver, ast::Name method, Span span);
    void record_receiver_use(Function const& method, Expr* receiver);
    /// Returns whether the place can be assigned to, and reports an error if it cannot.
    bool check_assignable(Expr* target, Span span);
    /// Checks the operand of `&mut`, which must be writable and, unless `type` is null, have
    /// exactly that type. Returns the place or an error.
    Expr* borrow(Expr* place, TypeRef type, Span span);
    /// Reads a type. For `&mut T` it returns `T` and sets `reference`.
    TypeRef read_reference(ast::Type const* syntax, bool& reference);
    /// Checks the argument of a `&mut` parameter, which is `&mut place` or the name of a reference.
    Expr* reference_argument(ast::Expr const* written, TypeRef type, std::string_view parameter);
    /// Checks an argument in a call of a function value, whose parameter may be a `&mut` reference.
    Expr* value_argument(ast::Expr const* written, TypeRef type);
    /// Checks `let r = &mut place`. Returns null for any other `let`.
    Stmt* let_reference(ast::Let const& syntax);

private:
    bool is_behind_view(Expr const& place) const;
    Function* method_owning_self(Local const& local) const;
    Expr* referenced_place(ast::Expr const* written, TypeRef type);
};

/// Narrows an option to its content where a null test holds, as in `if o != null do … end`. See
/// also `NullTests`.
class Narrowing : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Records which locals are not null, given that the condition evaluated to `holds`.
    void apply_null_tests(ast::Expr const* condition, bool holds);
    /// Undoes the narrowing of a local, for operations that need the option itself, such as `??`.
    Expr* as_declared(Expr* value) const;
    /// Invalidates the null tests of a place that has been changed.
    void forget_null_test(Expr const& place);
    /// Adds to the diagnostic why an earlier null test does not narrow the value, if there was one.
    void explain_null(Diagnostic& problem, Expr const* value) const;

private:
    bool of_outer_function(Local const* local) const;
};

} // namespace janus::semantics
