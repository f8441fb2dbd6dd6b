//! Statements of the syntax tree. Include "syntax/ast.hpp".
#pragma once

#include "syntax/ast.hpp"

namespace janus::ast {

enum class StmtKind : std::uint8_t {
    let,
    var,
    assign,
    expression,
    defer,
    while_,
    for_,
    using_,
    with_chain,
    with_block,
    receive,
    declaration,
    yield,
    error,
};

/// A postfix guard: `when e`, or `unless e`, which negates the condition.
struct Guard {
    Expr* condition = nullptr;
    bool unless = false;
};
struct Stmt {
    StmtKind kind;
    Span span;
    Guard guard;
    List<Annotation> annotations = {}; // only of a `let`, a `var` or a deferred block
};
struct Let : Stmt {
    static constexpr StmtKind this_kind = StmtKind::let;
    Pattern* pattern = nullptr;
    Type* type = nullptr;
    Expr* value = nullptr;
    Block* otherwise = nullptr; // after `else`; a single statement is a block of one
    bool constant = false;      // const
    bool mutable_ = false;      // var (a, b) = …
    bool walrus = false;        // name := e
    bool visible = false;       // pub, export
};
struct Var : Stmt {
    static constexpr StmtKind this_kind = StmtKind::var;
    Name name;
    Type* type = nullptr;
    Expr* value = nullptr; // null: zero value
    bool visible = false;  // pub, export
};
struct Assign : Stmt {
    static constexpr StmtKind this_kind = StmtKind::assign;
    Expr* target = nullptr;
    bool compound = false; // op=
    BinaryOp op{};
    Span op_span;
    Expr* value = nullptr;
};
struct ExprStmt : Stmt {
    static constexpr StmtKind this_kind = StmtKind::expression;
    Expr* value = nullptr;
};
struct Defer : Stmt {
    static constexpr StmtKind this_kind = StmtKind::defer;
    Block* body = nullptr;   // a single statement is a block of one
    bool block_form = false; // `defer do … end`: variables are read at exit
    bool on_error = false;   // errdefer
};
struct While : Stmt {
    static constexpr StmtKind this_kind = StmtKind::while_;
    Name label;
    Condition condition; // its value is null for `loop`
    Block* body = nullptr;
};
struct For : Stmt {
    static constexpr StmtKind this_kind = StmtKind::for_;
    Name label;
    List<Pattern*> patterns;
    Expr* iterable = nullptr;
    Block* body = nullptr;
    bool block_parameter = false; // for xs do |x| … end
};
struct Using : Stmt {
    static constexpr StmtKind this_kind = StmtKind::using_;
    bool shared = false;
    Name name;
    Type* type = nullptr;
    Expr* value = nullptr;
    Block* body = nullptr;
};
/// `with a <- f(), b <- g(a) do … else |e| … end`; a step without a pattern is a plain expression.
struct WithStep {
    Pattern* pattern = nullptr;
    Expr* value = nullptr;
};
struct WithChain : Stmt {
    static constexpr StmtKind this_kind = StmtKind::with_chain;
    List<WithStep> steps;
    Block* body = nullptr;
    Name error;
    Block* otherwise = nullptr;
};
struct WithBlock : Stmt {
    static constexpr StmtKind this_kind = StmtKind::with_block;
    Expr* context = nullptr;
    Block* body = nullptr;
};
struct ReceiveArm {
    Span span;
    List<Annotation> annotations;
    Pattern* pattern = nullptr;
    Expr* guard = nullptr;
    Block* body = nullptr;
    bool expression = false;
    bool bar = false; // written with a leading `|`
};
struct After {
    Span span;
    Expr* timeout = nullptr;
    Block* body = nullptr;
};
/// A `receive` has either arms, or a `body` that sees the message as `name` or as `__msg`.
struct Receive : Stmt {
    static constexpr StmtKind this_kind = StmtKind::receive;
    List<ReceiveArm> arms;
    Name name;
    Block* body = nullptr;
    After* after = nullptr;
    bool incomplete = false; // an arm was dropped because of a syntax error
};
struct DeclStmt : Stmt {
    static constexpr StmtKind this_kind = StmtKind::declaration;
    Decl* declaration = nullptr;
};
struct Yield : Stmt {
    static constexpr StmtKind this_kind = StmtKind::yield;
    Expr* value = nullptr;
};
/// A statement that could not be parsed. `names` are the variables that it seems to declare.
struct DamagedStmt : Stmt {
    static constexpr StmtKind this_kind = StmtKind::error;
    List<Name> names;
};

} // namespace janus::ast
