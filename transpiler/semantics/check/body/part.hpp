//! The base class of the checkers of a body. It creates nodes and records them until their types
//! are final, reports diagnostics, and provides access to the other checkers through `parts_`.
#pragma once

#include "semantics/check/body/state.hpp"
#include "semantics/environment/environment.hpp"
#include "semantics/program/report.hpp"

#include <cstddef>
#include <fmt/format.h>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace janus::semantics {

struct Parts;

class BodyPart {
public:
    BodyPart(BodyState& body, Parts& parts)
        : body_(body), parts_(parts), environment_(body.environment), inference_(body.inference)
    {}

protected:
    /// Checks an expression whose value is used. `expected` is only a hint, and may be null.
    Expr* check(ast::Expr const* expression, TypeRef expected = nullptr);
    /// Checks an expression and converts it to `expected`, or reports a mismatch.
    Expr* check_as(ast::Expr const* expression, TypeRef expected);
    /// Converts a checked expression implicitly to `expected`, or reports a mismatch.
    Expr* coerce(Expr* expression, TypeRef expected);

    template <class T> T* node(ExprKind kind, Span span, TypeRef type)
    {
        T* made = environment_.make<T>();
        made->kind = kind;
        made->span = span;
        made->type = type;
        body_.nodes.push_back(made);
        return made;
    }
    template <class T> T* statement_node(StmtKind kind, Span span)
    {
        T* made = environment_.make<T>();
        made->kind = kind;
        made->span = span;
        return made;
    }
    template <class T> T* pattern_node(PatternKind kind, Span span, TypeRef type)
    {
        T* made = environment_.make<T>();
        made->kind = kind;
        made->span = span;
        made->type = type;
        body_.patterns.push_back(made);
        return made;
    }
    /// Makes a node of the syntax tree, for code that is checked as if the program had it.
    template <class T, class Kind> T* syntax_node(Kind kind, Span span)
    {
        T* made = environment_.make<T>();
        made->kind = kind;
        made->span = span;
        return made;
    }
    ast::NameExpr* name_syntax(ast::Name name);
    ast::Member* member_syntax(ast::Expr* base, ast::Name name, Span span);
    template <class T> NodeList<T> list(std::vector<T> const& elements)
    {
        return environment_.program.arena->list(elements);
    }
    /// Makes a list of type arguments, which become final with the types of the nodes.
    NodeList<TypeRef> type_list(std::vector<TypeRef> const& types);
    Expr* unit(Span span);
    Expr* string_node(std::string_view text, Span span);
    /// Makes a block of statements. With a `value`, the block ends with that expression.
    Block* block_node(Span span, TypeRef type, std::vector<Stmt*> const& statements,
                      Expr* value = nullptr);
    /// Makes `Some(inner)`, `Ok(inner)` or `Err(inner)`.
    Pattern* pattern_around(PatternKind kind, Span span, TypeRef type, Pattern* inner);
    /// Adds the function of a closure, still without parameters and body.
    Function& add_closure(Span span);
    Expr* convert(Conversion conversion, Expr* operand, TypeRef type);
    Expr* local_ref(Local* local, Span span);
    Expr* call_builtin(Function& function, std::vector<Expr*> arguments, TypeRef result, Span span);
    Function& builtin_method(Struct& owner, std::string_view name);
    Function& prelude_function(std::string_view name);
    IntrinsicCall* intrinsic(Intrinsic which, std::vector<Expr*> arguments, TypeRef type,
                             Span span);
    /// Makes the statement that evaluates the expression.
    Stmt* wrap(Expr* expression);
    void append(Block& block, Stmt* statement);
    void prepend(Block& block, std::vector<Stmt*> before);

    Local* declare(std::string_view name, Span span, TypeRef type, bool mutable_);
    /// Makes a local that has no name in the source.
    Local* hidden_local(Span span, TypeRef type);
    /// Returns an expression that keeps the present value of `value`. Unless the value cannot
    /// change, it appends a `let` for it to `statements`.
    Expr* evaluated_once(Expr* value, std::vector<Stmt*>& statements);
    Local* find_local(std::string_view name);

    TypeRef scalar(TypeKind kind) const { return environment_.scalar(kind); }
    TypeRef resolve(TypeRef type) const { return inference_.resolve(type); }
    TypeRef any(Span span) { return inference_.fresh(VariableKind::any, span); }
    /// Returns a fresh type variable that defaults to `i64` if nothing constrains it.
    TypeRef any_or_integer(Span span)
    {
        body_.default_to_integer.push_back(any(span));
        return body_.default_to_integer.back();
    }
    /// Returns the type of the given kind in `expected`, looking through options and error unions,
    /// or null if there is none.
    TypeRef expected_inside(TypeRef expected, TypeKind kind) const;
    /// Returns whether the expression diverges, as `return` and `panic(…)` do.
    bool is_never(Expr const* expression) const
    {
        return resolve(expression->type)->kind == TypeKind::never;
    }
    TypeReader types() { return TypeReader{environment_, body_.context}; }

    void report(Diagnostic problem) { environment_.report(std::move(problem)); }
    template <class... Values>
    void report(Code code, Span span, fmt::format_string<Values...> message, Values&&... values)
    {
        report(diagnostic(code, span, message, std::forward<Values>(values)...));
    }
    /// Reports the problem and returns an error node, which suppresses follow-up errors.
    Expr* fail(Diagnostic problem);
    template <class... Values>
    Expr* fail(Code code, Span span, fmt::format_string<Values...> message, Values&&... values)
    {
        return fail(diagnostic(code, span, message, std::forward<Values>(values)...));
    }
    Expr* wrong_argument_count(std::string_view name, std::size_t expected, std::size_t given,
                               Span span);
    Expr* error_node(Span span);
    bool is_error(Expr const* expression) const;
    std::string show(TypeRef type) { return "`" + to_string(inference_.shown(type)) + "`"; }
    /// Reports a feature that the module's profile lacks.
    void need_service(Span span, std::string_view feature);
    void need_cluster(Span span, std::string_view feature);

    BodyState& body_;
    Parts& parts_;
    Environment& environment_;
    Inference& inference_;
};

/// Returns the span of the keyword with which a construct begins.
inline Span keyword_span(Span construct, std::string_view keyword)
{
    return {construct.file, construct.begin,
            construct.begin + static_cast<std::uint32_t>(keyword.size())};
}

/// Returns "1 argument" or "2 arguments". The plural of `noun` must be formed with an "s".
inline std::string count_with_noun(std::size_t count, std::string_view noun)
{
    return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

} // namespace janus::semantics
