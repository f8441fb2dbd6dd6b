// Checks blocks and the statements in them, apart from loops.

#include "semantics/check/control/control.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/check/definitions.hpp"
#include "semantics/declare/array_sizes.hpp"
#include "semantics/environment/library.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/posts.hpp"

namespace janus::semantics {

// -- blocks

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
        report(diagnostic(Code::W0025, unreachable->span, "this statement never runs")
                   .suggest("remove it, or give the jump above it a condition with `when`"));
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
            parts_.steps.apply_former_names(syntax,
                                            {code, std::span(body_.locals).subspan(first_local)});
        };
        if (ends_block) {
            value = parts_.expressions.value_or_effect(expression->value, Want::value, expected);
            if (is_never(value)) {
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
        } else if (Stmt* checked =
                       statement(syntax, last && want == Want::outcome ? want : Want::nothing)) {
            made.push_back(checked);
            if (checked->kind == StmtKind::expression &&
                resolve(static_cast<ExprStmt*>(checked)->value->type)->kind == TypeKind::never) {
                diverges = true;
            }
            if (checked->kind == StmtKind::while_) {
                auto const& loop = *static_cast<While*>(checked);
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
        auto* made =
            block_node(where, type,
                       std::vector<Stmt*>(statements.begin() + static_cast<std::ptrdiff_t>(first),
                                          statements.end()),
                       value);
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

// -- statements

/// Turns `body when condition` or `body unless condition` into an `if` without `else`.
Expr* Statements::guarded(Expr* body, ast::Guard const& guard, Span span)
{
    if (!guard.condition) {
        return body;
    }
    auto* made = node<If>(ExprKind::if_, span, scalar(TypeKind::void_));
    made->condition = parts_.operators.boolean(guard.condition);
    if (guard.unless) {
        auto* negated =
            node<Unary>(ExprKind::unary, guard.condition->span, scalar(TypeKind::boolean));
        negated->op = UnaryOp::not_;
        negated->operand = made->condition;
        made->condition = negated;
    }
    made->then = body;
    return made;
}

Stmt* Statements::statement(ast::Stmt const& syntax, Want want)
{
    using Kind = ast::StmtKind;
    environment_.choices.clear();
    if (syntax.guard.condition && (syntax.kind == Kind::let || syntax.kind == Kind::var ||
                                   syntax.kind == Kind::while_ || syntax.kind == Kind::for_)) {
        report(diagnostic(Code::P0012, syntax.guard.condition->span,
                          "this statement cannot have a postfix condition")
                   .suggest("put the statement inside an `if`"));
    }
    switch (syntax.kind) {
    case Kind::let:
        return parts_.steps.annotated(let(ast::as<ast::Let>(syntax)), syntax);
    case Kind::var:
        return parts_.steps.annotated(var(ast::as<ast::Var>(syntax)), syntax);
    case Kind::assign:
        return assign(ast::as<ast::Assign>(syntax));
    case Kind::expression:
        return expression_statement(ast::as<ast::ExprStmt>(syntax), want);
    case Kind::while_:
        return while_(ast::as<ast::While>(syntax));
    case Kind::for_:
        return for_(ast::as<ast::For>(syntax));
    case Kind::defer:
        return parts_.steps.annotated(defer(ast::as<ast::Defer>(syntax)), syntax);
    case Kind::declaration:
        return parts_.nested_declarations.nested_declaration(ast::as<ast::DeclStmt>(syntax));
    case Kind::using_:
        return using_(ast::as<ast::Using>(syntax), want);
    case Kind::with_chain:
        return parts_.with_chains.with_chain(ast::as<ast::WithChain>(syntax), want);
    case Kind::with_block:
        return parts_.contexts.block(ast::as<ast::WithBlock>(syntax), want);
    case Kind::receive:
        return parts_.receives.receive(ast::as<ast::Receive>(syntax), want);
    case Kind::yield:
        environment_.unsupported(syntax.span, "`yield` anywhere but at the end of `comptime`",
                                 "`return` the value, or send it through a channel");
        return nullptr;
    case Kind::error: // Declare its names, so that their uses are not reported as well.
        environment_.body->found.is_broken = true;
        for (ast::Name const name : ast::as<ast::DamagedStmt>(syntax).names) {
            declare(name.text, name.span, environment_.error_type(), /*mutable_=*/true)->used =
                true;
        }
        return nullptr;
    }
    return nullptr;
}

/// Checks `a += b` as the binary operation that it abbreviates. Returns false after reporting an
/// error.
bool Statements::compound(ast::Assign const& syntax, Assign& made)
{
    Expr* const target = made.target;
    ast::Binary operation;
    operation.kind = ast::ExprKind::binary;
    operation.span = syntax.span;
    operation.op = syntax.op;
    operation.op_span = syntax.op_span;
    operation.left = syntax.target;
    operation.right = syntax.value;
    Expr* result = parts_.operators.binary(operation, target->type, /*assigns=*/true);
    if (is_error(result) || result->kind != ExprKind::binary) {
        return false;
    }
    if (!parts_.coercions.try_coerce(result, target->type)) {
        parts_.coercions.mismatch(result, target->type);
        return false;
    }
    made.op = as<Binary>(*result).op;
    made.value = as<Binary>(*result).right;
    bool const shifts = made.op == BinaryOp::shift_left || made.op == BinaryOp::shift_right;
    if (!shifts && resolve(made.value->type) != resolve(target->type)) {
        inference_.unify(made.value->type, target->type);
    }
    if (!shifts && resolve(as<Binary>(*result).left->type) != resolve(target->type)) {
        parts_.coercions.mismatch(made.value, target->type);
        return false;
    }
    return true;
}

static bool is_discard(ast::Expr const* target)
{
    auto const* name = ast::get_if<ast::NameExpr>(target);
    return name && name->name.text == "_";
}

Expr* Statements::assignment_target(ast::Expr const* syntax, Role role)
{
    auto const* name = ast::get_if<ast::NameExpr>(syntax);
    if (Local* local = name ? find_local(name->name.text) : nullptr) {
        return local_ref(local, syntax->span);
    }
    bool const known = !name || body_.context.scope->find(name->name.text);
    return known ? check(syntax) : parts_.lookup.undefined(name->name, role);
}

/// Reports a target that cannot be assigned to.
bool Statements::is_writable(Expr* target)
{
    if (is_table(resolve(target->type))) {
        report(diagnostic(Code::S3030, target->span, "a table cannot be assigned to")
                   .suggest("empty it with `clear()`, and add entries with `set(key, value)`"));
        return false;
    }
    if (!parts_.places.check_assignable(target, target->span)) {
        return false;
    }
    if (target->kind == ExprKind::index) {
        TypeRef const base = resolve(as<Index>(*target).base->type);
        if (base->structure == environment_.builtins.string ||
            base->structure == environment_.builtins.bytes) {
            report(Code::P0014, target->span, "{} cannot be changed in place", show(base));
            return false;
        }
    }
    return true;
}

Stmt* Statements::assign(ast::Assign const& syntax)
{
    if (is_discard(syntax.target)) {
        Expr* const value = check(syntax.value);
        parts_.stored_tables.drop_result(*value);
        return wrap(guarded(value, syntax.guard, syntax.span));
    }
    if (syntax.target->kind == ast::ExprKind::tuple && !syntax.compound) {
        return assign_tuple(syntax);
    }
    Expr* target = assignment_target(syntax.target, syntax.compound ? Role::value : Role::target);
    if (Expr* const call = parts_.stored_tables.assignment(*target, syntax)) {
        return wrap(guarded(call, syntax.guard, syntax.span));
    }
    auto* made = statement_node<Assign>(StmtKind::assign, syntax.span);
    made->target = target;
    if (!is_writable(target)) {
        parts_.coercions.poison(check(syntax.value, target->type)->type);
        return nullptr;
    }
    made->compound = syntax.compound;
    if (!syntax.compound) {
        Expr* value = check(syntax.value, target->type);
        Expr* widened = parts_.operators.widen_to_open(value, target);
        made->value = widened ? widened : coerce(value, target->type);
    } else if (!compound(syntax, *made)) {
        return nullptr;
    }
    parts_.narrowing.forget_null_test(*target);
    if (!syntax.guard.condition) {
        return made;
    }
    auto* body = block_node(syntax.span, scalar(TypeKind::void_), {made});
    return wrap(guarded(body, syntax.guard, syntax.span));
}

Stmt* Statements::expression_statement(ast::ExprStmt const& syntax, Want want)
{
    if (auto const* call = ast::get_if<ast::Call>(syntax.value); call && call->contract) {
        return parts_.contracts.contract_statement(
            *call, ast::as<ast::NameExpr>(*call->callee).name.text, syntax.span);
    }
    Expr* value = as_statement(syntax.value, want, DroppedValue::Place::statement);
    bool const jump_guarded = syntax.guard.condition && value->kind == ExprKind::return_;
    bool const leaves = is_never(value);
    Stmt* made = wrap(guarded(value, syntax.guard, syntax.span));
    if (jump_guarded) {
        parts_.contexts.learn(syntax.guard.condition, syntax.guard.unless);
    }
    // After `return when x == null`, `x` is known not to be null.
    if (leaves && syntax.guard.condition) {
        parts_.narrowing.apply_null_tests(syntax.guard.condition, syntax.guard.unless);
    }
    // `x` is also known not to be null after `if x == null do return end`.
    if (auto const* test = ast::get_if<ast::If>(syntax.value);
        test && !test->condition.pattern && value->kind == ExprKind::if_) {
        auto const& branches = as<If>(*value);
        if (resolve(branches.then->type)->kind == TypeKind::never) {
            parts_.narrowing.apply_null_tests(test->condition.value, /*holds=*/false);
        } else if (branches.otherwise &&
                   resolve(branches.otherwise->type)->kind == TypeKind::never) {
            parts_.narrowing.apply_null_tests(test->condition.value, /*holds=*/true);
        }
    }
    return made;
}

// -- statement values
// Handles the value of an expression that is used as a statement. At the end of a `void ! E` body
// the value is the result, and everywhere else it is dropped.

Want Statements::want_of_body(TypeRef result) const
{
    result = resolve(result);
    if (result->kind == TypeKind::void_) {
        return Want::nothing;
    }
    bool const only_fails = result->kind == TypeKind::result &&
                            resolve(result->arguments[0])->kind == TypeKind::void_ &&
                            resolve(result->arguments[1])->kind != TypeKind::variable;
    return only_fails ? Want::outcome : Want::value;
}

Expr* Statements::as_statement(ast::Expr const* syntax, Want want, DroppedValue::Place place)
{
    if (auto const* const map = ast::get_if<ast::Table>(syntax); map && map->entries.empty()) {
        return fail(diagnostic(Code::S2001, syntax->span, "`{{}}` is an empty map, not a block")
                        .suggest("write `do end`"));
    }
    Expr* value = parts_.expressions.value_or_effect(syntax, want, nullptr);
    if (want == Want::outcome) {
        value = propagate_failure(value);
    }
    environment_.body->found.dropped.push_back({value, place});
    return value;
}

/// Makes the last expression of a `void ! E` body its result, if it is an error or may be one.
Expr* Statements::propagate_failure(Expr* value)
{
    TypeRef const type = resolve(value->type);
    TypeRef const result = resolve(body_.frame_here().result);
    bool const may_fail = type->kind == TypeKind::result;
    if (!may_fail && !is_error_type(type)) {
        return value;
    }
    if (may_fail && resolve(type->arguments[0])->kind != TypeKind::void_) {
        return parts_.errors.propagated(value, value->span);
    }
    auto* made = node<Jump>(ExprKind::return_, value->span, scalar(TypeKind::never));
    made->value = parts_.contracts.with_postconditions(coerce(value, result));
    return made;
}

/// Records the value of a `let` or `var` as dropped, in case nothing uses the variable. A name that
/// starts with `_` marks the drop as intended.
void Statements::drop_if_unused(Let const& binding)
{
    if (binding.value && !binding.local->name.starts_with('_')) {
        environment_.body->found.dropped.push_back(
            {binding.value, DroppedValue::Place::binding, binding.local});
    }
}

// -- bindings

/// Returns whether the pattern can fail only because of the length of a list. A `let` accepts such
/// a pattern, and panics at run time if the length differs.
static bool made_of_lists(Pattern const& pattern)
{
    auto const all = [](NodeList<Pattern*> parts) {
        return std::ranges::all_of(
            parts, [](Pattern const* part) { return !part || made_of_lists(*part); });
    };
    switch (pattern.kind) {
    case PatternKind::list:
        return all(as<ListPattern>(pattern).front) && all(as<ListPattern>(pattern).back);
    case PatternKind::tuple:
        return all(as<ManyPattern>(pattern).elements);
    case PatternKind::structure:
        return all(as<StructPattern>(pattern).elements);
    case PatternKind::wildcard:
        return true;
    case PatternKind::binding: {
        Pattern const* const inner = as<BindingPattern>(pattern).inner;
        return !inner || made_of_lists(*inner);
    }
    default:
        return false;
    }
}

static Diagnostic nothing_to_export(Span span)
{
    return {Code::P0010, span, "a binding inside a function cannot be exported"};
}

static Diagnostic nothing_to_bind(Expr const& value, Span span)
{
    auto problem = diagnostic(Code::S2001, span, "this expression has no value to bind");
    Function const* called = value.kind == ExprKind::call ? as<Call>(value).function : nullptr;
    if (called && called->module) {
        problem
            .suggest(fmt::format("to return a value from `{}`, declare its result with `-> Type`",
                                 called->name))
            .at(called->span, "declared here");
    } else if (called && (called->name == "sort" || called->name == "reverse")) {
        problem.suggest(fmt::format("`{}` changes the list in place; `{}()` returns a new list",
                                    called->name, called->name == "sort" ? "sorted" : "reversed"));
    }
    return problem;
}

Stmt* Statements::let(ast::Let const& syntax)
{
    if (auto const shared = environment_.script_values.find(&syntax);
        shared != environment_.script_values.end()) {
        return make_script_values(environment_, shared->second);
    }
    if (syntax.visible) {
        report(nothing_to_export(syntax.span));
    }
    if (Stmt* made = parts_.places.let_reference(syntax)) {
        return made;
    }
    TypeRef const declared = syntax.type ? types().read(syntax.type) : nullptr;
    Expr* value = declared ? check_as(syntax.value, declared) : check(syntax.value);
    if (!declared && resolve(value->type)->kind == TypeKind::void_) {
        value = fail(nothing_to_bind(*value, syntax.value->span));
    }
    TypeRef const type = declared ? declared : value->type;
    auto* made = statement_node<Let>(StmtKind::let, syntax.span);
    made->value = value;
    if (ast::Name const name = ast::single_name(syntax.pattern)) {
        if (Local const* earlier = body_.scopes.find_in_innermost(name.text);
            earlier && earlier->mutable_) {
            report(diagnostic(Code::S0008, name.span,
                              "`{}` is already declared as a `var` in this block", name.text)
                       .at(earlier->span, "declared here"));
        }
        parts_.members.view_if_local_var(value);
        made->local =
            declare(name.text, name.span, declared ? declared : value->type, syntax.mutable_);
        made->local->constant = syntax.constant;
        made->local->names_grain = !declared && names_grain(*value);
        drop_if_unused(*made);
        parts_.contexts.note(*made->local, *value);
        if (may_be_size(syntax.value)) {
            environment_.local_constants.emplace(made->local, syntax.value);
        }
        return made;
    }
    made->pattern = parts_.patterns.declaration(syntax.pattern, type, syntax.mutable_);
    if (!parts_.patterns.irrefutable(*made->pattern) && !made_of_lists(*made->pattern)) {
        report(
            diagnostic(Code::S5001, syntax.pattern->span, "this pattern may not match")
                .suggest("add `else do … end` for the other values, or use `if let` or `match`"));
    }
    return made;
}

/// Appends an `if let` whose first branch is still missing; `close_block` fills it in.
void Statements::let_else(ast::Let const& syntax, std::vector<Stmt*>& statements)
{
    environment_.choices.clear();
    if (syntax.visible) {
        report(nothing_to_export(syntax.span));
    }
    auto* made = node<If>(ExprKind::if_, syntax.span, scalar(TypeKind::void_));
    made->is_let_else = true;
    Expr* value = syntax.type ? check_as(syntax.value, types().read(syntax.type))
                              : parts_.borrowed.subject(syntax.value, statements);
    value = value ? value : parts_.channels.check_matched(syntax.value, syntax.pattern);
    made->condition = value;
    made->otherwise = block(*syntax.otherwise, Want::nothing, nullptr);
    if (!is_never(made->otherwise)) {
        report(diagnostic(Code::S0010, syntax.otherwise->span,
                          "the `else` of a `let` must not continue with the next statement")
                   .suggest("end it with `return`, `fail`, `break`, `continue` or `panic(…)`; for "
                            "a default value, use `??`"));
    }
    made->pattern = parts_.patterns.pattern(syntax.pattern, value->type, syntax.mutable_);
    if (ast::Name const name = ast::single_name(syntax.pattern);
        name && made->pattern->kind == PatternKind::binding && !is_error(value)) {
        TypeKind const kind = resolve(value->type)->kind;
        std::string const meant =
            fmt::format("{}({})", kind == TypeKind::option ? "Some" : "Ok", name.text);
        auto problem = diagnostic(Code::S5002, name.span,
                                  "a name matches every value, so the `else` never runs");
        report(kind == TypeKind::option || kind == TypeKind::result
                   ? problem.suggest(fmt::format("write `{}`", meant), meant)
                   : problem.suggest("remove the `else`"));
        as<BindingPattern>(*made->pattern).local->type = environment_.error_type();
    }
    parts_.borrowed.bind(made->pattern, *value);
    statements.push_back(parts_.steps.annotated(wrap(made), syntax));
}

Stmt* Statements::var(ast::Var const& syntax)
{
    if (auto const shared = environment_.script_values.find(&syntax);
        shared != environment_.script_values.end()) {
        return make_script_values(environment_, shared->second);
    }
    if (syntax.visible) {
        report(nothing_to_export(syntax.span));
    }
    TypeRef const declared = syntax.type ? types().read(syntax.type) : nullptr;
    auto* made = statement_node<Let>(StmtKind::let, syntax.span);
    if (syntax.value) {
        made->value = declared ? check_as(syntax.value, declared) : check(syntax.value);
    }
    if (!declared && !syntax.value) {
        report(Code::S2002, syntax.span, "`{}` needs a type or a value", syntax.name.text);
    }
    TypeRef const type = declared      ? declared
                         : made->value ? made->value->type
                                       : environment_.error_type();
    if (Local const* earlier = body_.scopes.find_in_innermost(syntax.name.text);
        earlier && !earlier->mutable_ && earlier->kind == LocalKind::variable) {
        report(diagnostic(Code::S0008, syntax.name.span,
                          "`{}` is already declared as a `let` in this block", syntax.name.text)
                   .at(earlier->span, "declared here"));
    }
    made->local = declare(syntax.name.text, syntax.name.span, type, /*mutable_=*/true);
    drop_if_unused(*made);
    return made;
}

// -- tuple assignment
// `(a, b) = (b, a)`: the indexes of all targets are evaluated first, then all values, and then the
// targets are assigned from left to right.

/// One target of a tuple assignment: a place, a tuple of targets, or `_` if it has neither.
struct Statements::Target {
    Expr* place = nullptr;
    std::vector<Target> parts;
    TypeRef type = nullptr;
};

Stmt* Statements::assign_tuple(ast::Assign const& syntax)
{
    std::vector<Stmt*> statements;
    std::vector<Stmt*> assignments;
    Target const target = tuple_target(syntax.target, statements);
    take_values(target, syntax.value, statements, assignments);
    for (Stmt* const assignment : assignments) {
        parts_.narrowing.forget_null_test(*as<Assign>(*assignment).target);
        statements.push_back(assignment);
    }
    auto* body = block_node(syntax.span, scalar(TypeKind::void_), statements);
    return wrap(guarded(body, syntax.guard, syntax.span));
}

Statements::Target Statements::tuple_target(ast::Expr const* syntax, std::vector<Stmt*>& statements)
{
    syntax = ast::without_parentheses(syntax);
    Target made;
    if (syntax->kind == ast::ExprKind::tuple) {
        std::vector<TypeRef> types;
        for (ast::Expr const* element : ast::as<ast::Many>(*syntax).elements) {
            made.parts.push_back(tuple_target(element, statements));
            types.push_back(made.parts.back().type);
        }
        made.type = environment_.types.composite(TypeKind::tuple, std::move(types));
    } else if (is_discard(syntax)) {
        made.type = any(syntax->span);
    } else if (Expr* const place = assignment_target(syntax, Role::target); is_writable(place)) {
        fix_indexes(*place, statements);
        made.place = place;
        made.type = place->type;
    } else {
        made.type = environment_.error_type();
    }
    return made;
}

/// Evaluates the indexes in a place now, so that an earlier assignment cannot change them.
void Statements::fix_indexes(Expr& place, std::vector<Stmt*>& statements)
{
    if (Expr const* const whole = around(place)) {
        fix_indexes(const_cast<Expr&>(*whole), statements);
    }
    if (place.kind == ExprKind::index) {
        as<Index>(place).index = evaluated_once(as<Index>(place).index, statements);
    }
}

/// Evaluates the elements of a tuple literal one by one, so that no tuple is built.
void Statements::take_values(Target const& target, ast::Expr const* syntax,
                             std::vector<Stmt*>& statements, std::vector<Stmt*>& assignments)
{
    syntax = ast::without_parentheses(syntax);
    if (syntax->kind == ast::ExprKind::tuple && !target.parts.empty()) {
        auto const& elements = ast::as<ast::Many>(*syntax).elements;
        if (elements.size() == target.parts.size()) {
            for (std::size_t at = 0; at < elements.size(); ++at) {
                take_values(target.parts[at], elements[at], statements, assignments);
            }
            return;
        }
    }
    Expr* value = check(syntax, target.type);
    if (target.place || is_never(value)) {
        value = parts_.operators.with_type(coerce(value, target.type), target.type);
    }
    assign_parts(target, evaluated_once(value, statements), assignments);
}

/// Appends the assignments of the elements of `value`, which must be safe to read several times.
void Statements::assign_parts(Target const& target, Expr* value, std::vector<Stmt*>& assignments)
{
    TypeRef const type = resolve(value->type);
    if (target.place) {
        auto* made = statement_node<Assign>(StmtKind::assign, target.place->span);
        made->target = target.place;
        made->value = coerce(value, target.type);
        assignments.push_back(made);
    } else if (target.parts.empty() || type->kind != TypeKind::tuple ||
               type->arguments.size() != target.parts.size()) {
        // This gives `_` its type, and reports a value of the wrong shape.
        if (is_error(coerce(value, target.type))) {
            parts_.coercions.poison(target.type);
        }
    } else {
        for (std::uint32_t at = 0; at < target.parts.size(); ++at) {
            auto* part =
                node<TupleElement>(ExprKind::tuple_element, value->span, type->arguments[at]);
            part->base = reread(*value);
            part->index = at;
            assign_parts(target.parts[at], part, assignments);
        }
    }
}

/// Copies the nodes of `local.0.1`, because a node may have only one parent.
Expr* Statements::reread(Expr const& value)
{
    if (value.kind == ExprKind::local) {
        return local_ref(as<LocalRef>(value).local, value.span);
    }
    auto* copy = node<TupleElement>(ExprKind::tuple_element, value.span, value.type);
    copy->base = reread(*as<TupleElement>(value).base);
    copy->index = as<TupleElement>(value).index;
    return copy;
}

// -- deferred code
// Checks `defer` and `using`, whose code runs when their scope ends.

/// Returns the closure that is the whole body, if any.
static ast::Expr const* deferred_closure(ast::Defer const& syntax)
{
    auto const& statements = syntax.body->statements;
    if (syntax.block_form || statements.size() != 1 ||
        statements[0]->kind != ast::StmtKind::expression) {
        return nullptr;
    }
    ast::Expr const* const value = ast::as<ast::ExprStmt>(*statements[0]).value;
    return value->kind == ast::ExprKind::closure ? value : nullptr;
}

/// Returns the expression whose error `?`, `catch` or `??` handles, or else the value itself.
static Expr* without_error_handling(Expr* value)
{
    switch (value->kind) {
    case ExprKind::propagate:
        return without_error_handling(as<Propagate>(*value).operand);
    case ExprKind::catch_:
        return without_error_handling(as<Catch>(*value).operand);
    case ExprKind::coalesce:
        return without_error_handling(as<Coalesce>(*value).operand);
    case ExprKind::convert:
        return without_error_handling(as<Convert>(*value).operand);
    default:
        return value;
    }
}

namespace {

/// Finds a read of a `var` outside all closures.
struct MutableReadFinder final : Visitor {
    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::local && as<LocalRef>(*slot).local->mutable_) {
            found = &as<LocalRef>(*slot);
        } else if (slot->kind != ExprKind::closure) {
            for_each_child(*slot, *this);
        }
    }

    LocalRef const* found = nullptr;
};

} // namespace

Stmt* Statements::defer(ast::Defer const& syntax)
{
    auto* made = statement_node<Defer>(StmtKind::defer, syntax.span);
    made->on_error = syntax.on_error;
    if (ast::Expr const* const closure = deferred_closure(syntax)) {
        auto problem = diagnostic(Code::S0005, closure->span, "this closure would never be called");
        return wrap(fail(problem.suggest(
            syntax.on_error ? "write `errdefer do … end`; to see the error, use `catch |e|` instead"
                            : "write `defer do … end`")));
    }
    Frame& frame = body_.frame_here();
    std::size_t const outer_loops = std::exchange(frame.outer_loops, frame.loops.size());
    made->body = block(*syntax.body, Want::nothing, nullptr);
    frame.outer_loops = outer_loops;
    if (syntax.block_form) {
        return made;
    }
    auto* body = static_cast<Block*>(made->body);
    if (body->statements.size() != 1 || body->statements[0]->kind != StmtKind::expression) {
        return made;
    }
    Expr* const call = without_error_handling(static_cast<ExprStmt*>(body->statements[0])->value);
    if (call->kind != ExprKind::call || as<Call>(*call).function->role != LibraryRole::step) {
        made->evaluated = list(parts_.function_calls.evaluate_arguments(*call));
        return made;
    }
    // The arguments of a step have no names under which a workflow could store them.
    MutableReadFinder finder;
    for_each_child(*call, finder);
    if (finder.found != nullptr) {
        report(diagnostic(Code::S7007, finder.found->span,
                          "this step would read `{}` only when it runs", finder.found->local->name)
                   .suggest(fmt::format("copy it to a `let` first, or write `{} do … end` to use "
                                        "its last value",
                                        syntax.on_error ? "errdefer" : "defer")));
    }
    return made;
}

/// Turns `using r := e do … end` into a block that closes the resource on every exit.
Stmt* Statements::using_(ast::Using const& syntax, Want want)
{
    need_service(syntax.name.span, "using blocks");
    TypeRef const declared = syntax.type ? types().read(syntax.type) : nullptr;
    body_.scopes.push();
    auto* opened = statement_node<Let>(StmtKind::let, syntax.span);
    opened->value = declared ? check_as(syntax.value, declared) : check(syntax.value);
    opened->local = declare(syntax.name.text, syntax.name.span,
                            declared ? declared : opened->value->type, /*mutable_=*/true);
    std::vector<Stmt*> statements{opened};
    for (std::string_view name : closing_methods) {
        TypeRef const type = resolve(opened->local->type);
        std::vector<Function*> const methods = methods_of(environment_, type, name);
        if (methods.empty()) {
            continue;
        }
        if (methods.front()->is_static) {
            report(diagnostic(Code::S2001, syntax.name.span,
                              "`{}` has no `self` parameter, so it cannot close `{}`", name,
                              syntax.name.text)
                       .at(methods.front()->span, "declared here"));
            continue;
        }
        auto* closing = statement_node<Defer>(StmtKind::defer, syntax.span);
        Expr* resource = local_ref(opened->local, syntax.name.span);
        // `close` may be async, and is then awaited implicitly.
        body_.awaited.push_back(syntax.name.span);
        Expr* closed = parts_.function_calls.call_function(
            *methods.front(), {resource, {}, syntax.name.span}, nullptr, {});
        body_.awaited.pop_back();
        environment_.body->found.dropped.push_back({closed, DroppedValue::Place::closing});
        closing->body = block_node(syntax.span, scalar(TypeKind::void_), {wrap(closed)});
        statements.push_back(closing);
        break;
    }
    Expr* body = block(*syntax.body, want, nullptr);
    bool const leaves = is_never(body);
    statements.push_back(wrap(body));
    body_.scopes.pop();
    return wrap(
        block_node(syntax.span, scalar(leaves ? TypeKind::never : TypeKind::void_), statements));
}

} // namespace janus::semantics
