//! The model of C++ statements that lowering builds and emit prints. All statements share one
//! struct, and `StmtKind` shows which members each kind uses. These are plain values.
#pragma once

#include "lowering/cpp_expression.hpp"
#include "source/span.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace janus::lowering::cpp {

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
    Expr expression{ExprKind::lambda, {}, {}, nullptr, Literal::none};
    expression.lambda = std::make_shared<Lambda const>(std::move(made));
    return expression;
}

/// Returns whether the code uses the variable. The capture lists of lambdas are not searched.
bool mentions(std::vector<Stmt> const& statements, std::string_view variable);

} // namespace janus::lowering::cpp
