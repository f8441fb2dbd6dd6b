#include "semantics/check/control/statements.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/check/messages/former_names.hpp"

namespace janus::semantics {

/// Returns the first statement that follows an unconditional jump, or null. A declaration does not
/// count, because it is visible in the whole block.
static ast::Stmt const* first_unreachable(std::vector<ast::Stmt const*> const& statements)
{
    bool has_jumped = false;
    for (ast::Stmt const* statement : statements) {
        if (has_jumped && statement->kind != ast::StmtKind::declaration &&
            statement->kind != ast::StmtKind::error) {
            return statement;
        }
        auto const* const plain = ast::get_if<ast::ExprStmt>(statement);
        if (!plain || plain->guard.condition) {
            continue;
        }
        ast::ExprKind const kind = plain->value->kind;
        has_jumped = kind == ast::ExprKind::return_ || kind == ast::ExprKind::fail ||
                     kind == ast::ExprKind::break_ || kind == ast::ExprKind::continue_;
    }
    return nullptr;
}

namespace {

/// Records for an editor where the names of one block are visible.
class BlockRecorder {
public:
    BlockRecorder(BodyState& body, Span span, std::vector<ast::Stmt const*> const& statements)
        : body_(body), index_(recording(body.environment)), span_(span),
          outer_locals_(body.recorded_locals),
          has_open_end_(statements.empty() ? span.empty() : statements.back()->span.end == span.end)
    {
        if (index_) {
            index_->regions.push_back(
                {span, body.context.scope, body.environment.body->function, body.actor});
            record_locals(span.begin);
        }
    }
    BlockRecorder(BlockRecorder const&) = delete;
    ~BlockRecorder() { body_.recorded_locals = outer_locals_; }

    /// Records that the locals that have come into scope are visible from `offset` on.
    void record_locals(std::uint32_t offset)
    {
        std::vector<Local*> const& locals = body_.scopes.all();
        for (; index_ && body_.recorded_locals < locals.size(); ++body_.recorded_locals) {
            index_->locals.push_back({{span_.file, offset, std::max(offset, span_.end)},
                                      locals[body_.recorded_locals],
                                      has_open_end_});
        }
        if (index_ && body_.acknowledgement && offset == span_.begin) {
            index_->locals.push_back({span_, body_.acknowledgement, has_open_end_});
        }
    }

private:
    BodyState& body_;
    FileIndex* const index_;
    Span const span_;
    std::size_t const outer_locals_;
    bool const has_open_end_;
};

} // namespace

Expr* Statements::guard(ast::Expr const* syntax)
{
    BlockRecorder const recorder{body_, syntax->span, {}};
    return parts_.operators.boolean(syntax);
}

Expr* Statements::block(ast::Block const& syntax, Want want, TypeRef expected)
{
    return block_of({syntax.statements.begin(), syntax.statements.end()}, syntax.span, want,
                    expected);
}

Expr* Statements::block_of(std::vector<ast::Stmt const*> const& statements, Span span, Want want,
                           TypeRef expected)
{
    if (ast::Stmt const* const unreachable = first_unreachable(statements)) {
        report(Diagnostic{Code::W0025, unreachable->span, "this statement never runs"}.suggest(
            "remove it, or give the jump above it a condition with `when`"));
    }
    body_.scopes.push();
    ModuleScope* const around = parts_.nested_declarations.enter_declarations(statements);
    BlockRecorder recorder{body_, span, statements};
    std::size_t const tested = body_.null_tests.mark();
    Contexts::Mark const known = parts_.contexts.mark();
    std::vector<Stmt*> made;
    Expr* value = nullptr;
    bool diverges = false;
    for (std::size_t at = 0; at < statements.size(); ++at) {
        ast::Stmt const& syntax = *statements[at];
        bool const last = at + 1 == statements.size();
        auto const* expression = ast::get_if<ast::ExprStmt>(&syntax);
        // A nursery at the end of a block runs for its effects; its outcome is not the block's
        // value.
        bool const ends_block = last && want == Want::value && expression &&
                                !expression->guard.condition &&
                                expression->value->kind != ast::ExprKind::nursery;
        std::size_t const first_made = made.size();
        std::size_t const first_local = body_.locals.size();
        auto const apply_former_names = [&](std::span<Stmt* const> code) {
            FormerNames{body_, parts_}.apply(syntax,
                                             {code, std::span(body_.locals).subspan(first_local)});
        };
        if (ends_block) {
            value = parts_.expressions.value_or_effect(expression->value, Want::value, expected);
            if (resolve(value->type)->kind == TypeKind::never) {
                diverges = true;
            }
            if (!syntax.annotations.empty()) {
                apply_former_names(std::vector{wrap(value)});
            }
            continue;
        }
        // A last statement with a syntax error may have been the `return`.
        diverges = diverges || (last && syntax.kind == ast::StmtKind::error);
        if (auto const* let = ast::get_if<ast::Let>(&syntax); let && let->otherwise) {
            let_else(*let, made);
        } else if (Stmt* lowered =
                       statement(syntax, last && want == Want::outcome ? want : Want::nothing)) {
            made.push_back(lowered);
            if (lowered->kind == StmtKind::expression &&
                resolve(static_cast<ExprStmt*>(lowered)->value->type)->kind == TypeKind::never) {
                diverges = true;
            }
            if (lowered->kind == StmtKind::while_) {
                auto const& loop = *static_cast<While*>(lowered);
                diverges = diverges || (!loop.condition && !loop.has_break);
            }
        }
        if (!syntax.annotations.empty()) {
            apply_former_names(std::span(made).subspan(first_made));
        }
        recorder.record_locals(syntax.span.end + 1);
    }
    body_.scopes.pop();
    body_.context.scope = around;
    body_.null_tests.forget(tested);
    parts_.contexts.forget(known);
    TypeRef type = scalar(TypeKind::void_);
    if (diverges) {
        type = scalar(TypeKind::never);
    } else if (value) {
        type = value->type;
    }
    return close_block(std::move(made), value, type, span);
}

/// Makes the block. What follows a `let … else` becomes the first branch of its `if let`, so that
/// the later passes need not know another kind of control flow.
Expr* Statements::close_block(std::vector<Stmt*> statements, Expr* value, TypeRef type, Span span)
{
    auto const take_from = [&](std::size_t first, Span where) {
        auto* made = node<Block>(ExprKind::block, where, type);
        made->statements = list(std::vector<Stmt*>(
            statements.begin() + static_cast<std::ptrdiff_t>(first), statements.end()));
        made->value = value;
        statements.resize(first);
        return made;
    };
    for (std::size_t at = statements.size(); at-- > 0;) {
        Stmt& one = *statements[at];
        if (one.kind != StmtKind::expression || !is_let_else(as<ExprStmt>(one).value)) {
            continue;
        }
        auto& test = as<If>(*as<ExprStmt>(one).value);
        std::uint32_t const end = std::max(span.end, statements.back()->span.end);
        test.then = take_from(at + 1, {one.span.file, one.span.end, end});
        test.type = type;
        test.span.end = one.span.end = end;
        if (value) {
            value = &test;
            statements.pop_back();
        }
    }
    return take_from(0, span);
}

} // namespace janus::semantics
