//! The model of C++ expressions and statements that lowering builds and emit prints. These are
//! plain values. Create them with the functions below, which never fail.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "source/span.hpp"

namespace janus::lowering::cpp {

struct Lambda;

enum class ExprKind : std::uint8_t {
    name,        // also literals and everything else that never needs parentheses
    call,        // parts[0] is the callee
    construct,   // text{parts…}; without text a bare braced list
    member,      // parts[0].text
    arrow,       // parts[0]->text
    index,       // parts[0][parts[1]]
    prefix,      // text parts[0]
    binary,      // parts[0] text parts[1]
    conditional, // parts[0] ? parts[1] : parts[2]
    lambda,
};

/// Marks the literals that take their C++ type from the context in which they appear.
enum class Literal : std::uint8_t { none, text, number };

/// Marks the calls into the runtime of workflows, which `flatten_resume_body` rearranges.
enum class WorkflowCall : std::uint8_t {
    none,
    has_failed, // tests whether the last step has failed
    error,      // returns the error of that step
    other,
};

/// An expression is a small tree whose leaves are names and literals.
struct Expr {
    ExprKind kind = ExprKind::name;
    std::string text;
    std::vector<Expr> parts;
    std::shared_ptr<Lambda const> lambda;
    Literal literal = Literal::none;
    WorkflowCall workflow_call = WorkflowCall::none;

    bool operator==(Expr const&) const = default;
};

inline Expr name(std::string text)
{
    return Expr{ExprKind::name, std::move(text), {}, nullptr};
}
inline Expr literal(std::string text, Literal literal)
{
    return Expr{ExprKind::name, std::move(text), {}, nullptr, literal};
}
/// Returns an integer literal, which takes its type from its context.
template <class Integer> Expr number(Integer value)
{
    return literal(std::to_string(value), Literal::number);
}
/// Moves the parts in one by one, because an initialiser list would copy the trees.
template <class... Parts> Expr with_parts(ExprKind kind, std::string text, Parts... parts)
{
    Expr made{kind, std::move(text), {}, nullptr};
    made.parts.reserve(sizeof...(parts));
    (made.parts.push_back(std::move(parts)), ...);
    return made;
}
inline Expr call(Expr callee, std::vector<Expr> arguments)
{
    Expr made{ExprKind::call, {}, {}, nullptr};
    made.parts.reserve(1 + arguments.size());
    made.parts.push_back(std::move(callee));
    for (Expr& argument : arguments) {
        made.parts.push_back(std::move(argument));
    }
    return made;
}
inline Expr call(std::string callee, std::vector<Expr> arguments)
{
    return call(name(std::move(callee)), std::move(arguments));
}
inline Expr construct(std::string type, std::vector<Expr> elements)
{
    return Expr{ExprKind::construct, std::move(type), std::move(elements), nullptr};
}
inline Expr member(Expr base, std::string member)
{
    return with_parts(ExprKind::member, std::move(member), std::move(base));
}
inline Expr arrow(Expr base, std::string member)
{
    return with_parts(ExprKind::arrow, std::move(member), std::move(base));
}
inline Expr prefix(std::string operation, Expr operand)
{
    return with_parts(ExprKind::prefix, std::move(operation), std::move(operand));
}
/// Works like `member`, but writes `(*x).name` as `x->name`.
inline Expr field(Expr base, std::string name)
{
    if (base.kind == ExprKind::prefix && base.text == "*") {
        return arrow(std::move(base.parts[0]), std::move(name));
    }
    return member(std::move(base), std::move(name));
}
inline Expr method(Expr base, std::string function, std::vector<Expr> arguments)
{
    return call(field(std::move(base), std::move(function)), std::move(arguments));
}
inline Expr binary(std::string operation, Expr left, Expr right)
{
    return with_parts(ExprKind::binary, std::move(operation), std::move(left), std::move(right));
}
inline Expr conditional(Expr condition, Expr then, Expr otherwise)
{
    return with_parts(ExprKind::conditional, {}, std::move(condition), std::move(then),
                      std::move(otherwise));
}
inline Expr index(Expr base, Expr at)
{
    return with_parts(ExprKind::index, {}, std::move(base), std::move(at));
}
inline Expr move(Expr value)
{
    return with_parts(ExprKind::call, {}, name("std::move"), std::move(value));
}
/// Returns `!value`, and removes a double negation.
inline Expr negate(Expr value)
{
    if (value.kind == ExprKind::prefix && value.text == "!") {
        return std::move(value.parts[0]);
    }
    return prefix("!", std::move(value));
}

enum class StmtKind : std::uint8_t {
    expression, // value;
    declare,    // type name = value; (braced: type name{value};)
    return_,    // keyword value;  `keyword` is return, co_return or throw
    if_,        // if (value) body else otherwise
    while_,     // while (value) body
    loop,       // for (;;) body
    count,      // for (first; value; step) body
    range_for,  // for (type name : value) body
    block,      // { body }
    switch_,    // switch (value) { cases }
    break_,
    continue_,
    goto_,   // goto name;
    label,   // name:;
    try_,    // try { body } catch (...) { otherwise }
    comment, // prints only its comments
};

struct Stmt;
/// Represents `case a: case b: body`, or `default: body` if there is no label of either kind.
struct SwitchCase {
    std::vector<std::string> labels;
    std::vector<Stmt> body;
    std::vector<std::string> comments;
    std::string jump_label = {}; // the target of a `goto`, or empty
};

/// All statements share this struct, and `StmtKind` shows which members each kind uses.
struct Stmt {
    StmtKind kind = StmtKind::expression;
    source::Span span;                 // of the Janus statement; empty for generated code
    std::vector<std::string> comments; // lines above, with their `//`
    std::string trailing;              // a comment after it on its line
    std::string type;
    std::string name;
    std::string_view keyword; // refers to a string literal
    Expr value;
    bool has_value = false;
    bool braced = false;
    bool unrolled = false; // the loop is preceded by JANUS_UNROLLED
    std::vector<Stmt> first;
    std::vector<Expr> step;
    std::vector<Stmt> body;
    std::vector<Stmt> otherwise;
    std::vector<SwitchCase> cases;
};

inline Stmt statement(StmtKind kind)
{
    Stmt made;
    made.kind = kind;
    return made;
}
inline Stmt expression(Expr value)
{
    Stmt made = statement(StmtKind::expression);
    made.value = std::move(value);
    made.has_value = true;
    return made;
}
inline Stmt declare(std::string type, std::string name, Expr value)
{
    Stmt made = statement(StmtKind::declare);
    made.type = std::move(type);
    made.name = std::move(name);
    made.value = std::move(value);
    made.has_value = true;
    return made;
}
/// Returns `type name{};`, which declares a variable with the zero value.
inline Stmt declare(std::string type, std::string name)
{
    Stmt made = statement(StmtKind::declare);
    made.type = std::move(type);
    made.name = std::move(name);
    return made;
}
/// Returns the declaration without its `=`, or without `{}` if it has no value.
inline Stmt braced(Stmt declaration)
{
    declaration.braced = true;
    return declaration;
}
inline Stmt assign(Expr target, Expr value)
{
    return expression(binary("=", std::move(target), std::move(value)));
}
inline Stmt jump(std::string_view keyword)
{
    Stmt made = statement(StmtKind::return_);
    made.keyword = keyword;
    return made;
}
inline Stmt jump(std::string_view keyword, Expr value)
{
    Stmt made = jump(keyword);
    made.value = std::move(value);
    made.has_value = true;
    return made;
}
inline Stmt if_(Expr condition, std::vector<Stmt> then, std::vector<Stmt> otherwise = {})
{
    Stmt made = statement(StmtKind::if_);
    made.value = std::move(condition);
    made.body = std::move(then);
    made.otherwise = std::move(otherwise);
    return made;
}
inline Stmt block(std::vector<Stmt> body)
{
    Stmt made = statement(StmtKind::block);
    made.body = std::move(body);
    return made;
}
inline Stmt go_to(std::string label)
{
    Stmt made = statement(StmtKind::goto_);
    made.name = std::move(label);
    return made;
}
inline Stmt label(std::string name)
{
    Stmt made = statement(StmtKind::label);
    made.name = std::move(name);
    return made;
}

struct Parameter {
    std::string type;
    std::string name; // empty: not named
    bool maybe_unused = false;
};

struct Lambda {
    std::vector<std::string> captures;
    std::vector<Parameter> parameters;
    std::string result; // empty if C++ deduces it
    bool mutable_ = false;
    std::vector<Stmt> body;
};

inline Expr lambda(Lambda made)
{
    Expr expression{ExprKind::lambda, {}, {}, nullptr};
    expression.lambda = std::make_shared<Lambda const>(std::move(made));
    return expression;
}

void append(std::vector<Stmt>& statements, std::vector<Stmt> more);
/// Returns whether one of the statements is a declaration. Nested blocks are not searched.
bool declares_variables(std::vector<Stmt> const& statements);
/// Returns whether the code uses the variable. The capture lists of lambdas are not searched.
bool mentions(std::vector<Stmt> const& statements, std::string_view variable);

} // namespace janus::lowering::cpp
