//! Turns the grammar's records (see syntax/node.hpp) into the syntax tree. It reports the errors
//! that the grammar does not detect, such as invalid literals, chained comparisons and misplaced
//! guards. Each file gets its own builder. Each source file in this folder handles one part of the
//! language.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "source/source_file.hpp"
#include "syntax/ast.hpp"
#include "syntax/node.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace janus::syntax {

class Builder {
public:
    Builder(source::SourceFile const& file, TokenList const& list, Arena& arena,
            diagnostics::Diagnostics& diagnostics)
        : file_(file), list_(list), arena_(arena), diagnostics_(diagnostics)
    {}

    /// Adds the items of one record of kind `item` or `error_item`.
    void item(NodeView node, std::vector<ast::Item>& items);

private:
    using Names = std::vector<ast::Name>;

    // Tokens (declarations.cpp).
    [[nodiscard]] TokenKind kind(std::uint32_t token) const { return list_.kinds[token]; }
    [[nodiscard]] bool is(std::uint32_t token, TokenKind kind) const
    {
        return list_.kinds[token] == kind;
    }
    [[nodiscard]] source::Span span(std::uint32_t token) const;
    [[nodiscard]] source::Span span(std::uint32_t first, std::uint32_t last) const;
    [[nodiscard]] source::Span span(NodeView node) const { return span(node.first(), node.last()); }
    [[nodiscard]] std::string_view text(std::uint32_t token) const;
    [[nodiscard]] ast::Name name(std::uint32_t token) const { return {text(token), span(token)}; }
    [[nodiscard]] ast::Name name(NodeView node) const { return name(node.first()); }
    [[nodiscard]] ast::Path path(std::uint32_t first, std::uint32_t last);
    /// Returns the token after `token`, or after the matching `]` if `token` is a `[`.
    [[nodiscard]] std::uint32_t past(std::uint32_t token) const;
    void report(diagnostics::Code code, source::Span span, std::string message);
    /// Returns a new node of the syntax tree.
    template <class Made, class Kind> Made* make(Kind kind, source::Span span)
    {
        Made* const node = arena_.make<Made>();
        node->kind = kind;
        node->span = span;
        return node;
    }
    template <class T> ast::List<T> list(std::vector<T> const& elements)
    {
        return arena_.list(elements);
    }

    // Types (types.cpp).
    ast::Type* type(NodeView node);
    ast::Type* type_sum(std::vector<NodeView> const& parts, std::size_t& at);
    ast::Type* type_primary(NodeView node);
    ast::Type* named_type(NodeView node);
    ast::Type* wrapped_type(NodeView node, ast::TypeKind kind);
    ast::Type* bracket_type(NodeView node);
    ast::Type* function_type(NodeView node);
    ast::List<ast::Type*> types_in(NodeView node);

    // Patterns (types.cpp).
    ast::Pattern* pattern(NodeView node);
    ast::Pattern* pattern_item(NodeView node);
    ast::Pattern* pattern_path(NodeView node);
    ast::Pattern* pattern_literal(NodeView node);
    ast::List<ast::BitsPart> bits_parts(NodeView node);
    ast::List<ast::Pattern*> patterns_in(NodeView node);
    ast::List<ast::FieldPattern> field_patterns(NodeView node);

    // Literals (literals.cpp).
    ast::Expr* literal(std::uint32_t token);
    ast::Expr* literal(NodeView node);
    ast::Expr* integer(std::uint32_t token);
    ast::Expr* floating(std::uint32_t token);
    ast::Expr* character(std::uint32_t token);
    ast::Expr* string(std::uint32_t token);
    ast::Expr* interpolation(NodeView node);
    std::string_view string_value(std::uint32_t token);
    std::string_view unescape(std::string_view text, std::uint32_t offset, bool interpolated);

    // Expressions (expressions.cpp).
    friend class ExpressionBuilder;
    ast::Expr* expression(NodeView node);
    ast::Expr* primary(NodeView node);
    ast::Expr* suffix(ast::Expr* base, NodeView node);
    ast::Expr* tail(ast::Expr* operand, NodeView node);
    ast::Expr* call(ast::Expr* callee, NodeView node);
    ast::Expr* member(ast::Expr* base, NodeView node);
    ast::Expr* index(ast::Expr* base, NodeView node);
    ast::Expr* catch_tail(ast::Expr* operand, NodeView node);
    ast::Argument argument(NodeView node);
    ast::List<ast::Argument> arguments(NodeView node);
    ast::Expr* name_expression(std::uint32_t token);
    ast::Expr* error_expression(source::Span span);
    ast::Expr* wrapped(ast::ExprKind kind, source::Span span, ast::Expr* operand);
    ast::Expr* block_expression(ast::Block* block, source::Span span);
    ast::Expr* group(NodeView node);
    ast::Expr* array(NodeView node);
    ast::Expr* many(ast::ExprKind kind, NodeView node);
    ast::Expr* literal_with_fields(ast::ExprKind kind, NodeView node);
    ast::Expr* table(NodeView node);
    ast::Expr* closure(NodeView node);
    ast::Expr* spawn(NodeView node);
    ast::Expr* nursery(NodeView node);
    ast::Expr* jump(NodeView node);
    ast::List<ast::ClosureParameter> closure_parameters(NodeView node);

    // `if` and `match` (statements.cpp).
    ast::Expr* if_expression(NodeView node);
    ast::If* if_branch(NodeView head, NodeView branch, source::Span span);
    ast::Expr* match_expression(NodeView node);
    ast::Condition condition(NodeView node);
    ast::Expr* guard_expression(NodeView node);
    ast::Block* arm_body(NodeView node);

    // Statements (statements.cpp).
    ast::Block* block(NodeView node);
    ast::Block* block_of(std::vector<ast::Stmt*> const& statements, source::Span span);
    ast::Block* block_of(ast::Expr* value);
    ast::Stmt* statement(NodeView node);
    ast::Stmt* modified_statement(NodeView node);
    ast::Stmt* simple(NodeView node);
    ast::Stmt* simple_statement(NodeView node);
    ast::Stmt* contract_statement(NodeView node);
    ast::Stmt* let_statement(NodeView node);
    ast::Stmt* var_statement(NodeView node);
    ast::Stmt* assign(NodeView node);
    ast::Stmt* expression_statement(ast::Expr* value);
    ast::Stmt* error_statement(NodeView node);
    ast::Stmt* defer_statement(NodeView node);
    ast::Stmt* while_statement(NodeView node);
    ast::Stmt* for_statement(NodeView node);
    ast::Block* filtered(ast::Block* body, NodeView filter);
    ast::Stmt* using_statement(NodeView node);
    ast::Stmt* with_chain(NodeView node);
    ast::Stmt* with_block(NodeView node);
    ast::Expr* select(NodeView node);
    ast::Receive* receive(NodeView node);
    ast::ReceiveArm receive_arm(NodeView node);
    ast::Guard guard(NodeView node);
    void check_target(ast::Expr const* target);

    // Declarations (declarations.cpp, actors.cpp).
    ast::Decl* declaration(NodeView node);
    ast::Decl* declaration_core(NodeView node);
    ast::List<ast::Annotation> annotations(NodeView node);
    ast::Function* function(NodeView node);
    ast::Function* method(NodeView node);
    void function_clause(ast::Function& function, NodeView node, std::vector<ast::Bound>& bounds,
                         std::vector<ast::Contract>& contracts);
    void require_body(ast::Function const& function);
    ast::List<ast::Parameter> parameters(NodeView node);
    ast::Parameter parameter(NodeView node);
    ast::List<ast::GenericParameter> generics(NodeView node);
    ast::Struct* structure(NodeView node);
    ast::Field field(NodeView node);
    ast::Variants* variants(NodeView node);
    ast::Variant variant(NodeView node);
    ast::Decl* trait(NodeView node);
    ast::Decl* impl(NodeView node);
    ast::Decl* alias(NodeView node);
    ast::Decl* external(NodeView node);
    ast::Decl* test(NodeView node);
    ast::Decl* name_space(NodeView node);
    ast::Decl* actor(NodeView node);
    ast::ActorMember actor_member(NodeView node);
    ast::Hook* hook(NodeView node);
    ast::Decl* supervisor(NodeView node);
    ast::Child* child(NodeView node);
    ast::Option* option(NodeView node);

    // Items (declarations.cpp).
    ast::ProfileDirective* profile(NodeView node);
    ast::Import* import(NodeView node);
    void statement_item(ast::Stmt* statement, std::vector<ast::Item>& items);
    std::string_view without_spaces(NodeView node);

    source::SourceFile const& file_;
    TokenList const& list_;
    Arena& arena_;
    diagnostics::Diagnostics& diagnostics_;
    /// The members that follow the `receive` of an actor with a shared `end`. They belong to the
    /// enclosing scope, and are inserted right after the actor.
    std::vector<ast::Stmt*> after_actor_;
};

} // namespace janus::syntax
