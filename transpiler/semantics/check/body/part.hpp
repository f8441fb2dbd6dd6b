//! The base of all checkers of a body. Makes nodes, which are remembered until their types are
//! final, reports problems, and reaches the other checkers through `parts_`.
#pragma once

#include "diagnostics/quoted.hpp"
#include "semantics/check/body/state.hpp"

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace janus::semantics {

using diagnostics::quoted;

struct Parts;

class BodyPart {
public:
    BodyPart(BodyState& body, Parts& parts)
        : body_(body), parts_(parts), environment_(body.environment), inference_(body.inference)
    {}

protected:
    /// A value; `expected` is a hint that it need not follow (null: nothing known).
    Expr* check(ast::Expr const* expression, TypeRef expected = nullptr);
    /// A value of this type; anything else is reported.
    Expr* check_as(ast::Expr const* expression, TypeRef expected);
    /// The expression as a value of this type, by an implicit conversion if need be.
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
    template <class T> NodeList<T> list(std::vector<T> const& elements)
    {
        return environment_.program.arena->list(elements);
    }
    Expr* unit(Span span);
    Expr* convert(Conversion conversion, Expr* operand, TypeRef type);
    Expr* local_ref(Local* local, Span span);
    Expr* call_builtin(Function& function, std::vector<Expr*> arguments, TypeRef result, Span span);
    Function& builtin_method(Struct& owner, std::string_view name);
    IntrinsicCall* intrinsic(Intrinsic which, std::vector<Expr*> arguments, TypeRef type,
                             Span span);
    Stmt* wrap(Expr* expression);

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
    /// The same, but an integer if nothing says what.
    TypeRef any_or_integer(Span span)
    {
        body_.default_to_integer.push_back(any(span));
        return body_.default_to_integer.back();
    }
    TypeReader types() { return TypeReader{environment_, body_.context}; }

    void report(Diagnostic problem) { environment_.report(std::move(problem)); }
    /// Reports, and gives a node that causes no further reports.
    Expr* fail(Diagnostic problem);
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

} // namespace janus::semantics
