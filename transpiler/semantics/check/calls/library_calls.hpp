//! Checks uses of the standard library, both through its modules, as in `math.sqrt(…)`, and as
//! methods, as in `5.seconds`.
#pragma once

#include "semantics/check/body/part.hpp"

#include <string>
#include <string_view>

namespace janus::semantics {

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

} // namespace janus::semantics
