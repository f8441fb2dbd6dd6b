// Dispatches an expression to the checker for its kind, and checks `comptime`.

#include "semantics/check/expressions/expressions.hpp"

#include "semantics/check/body/parts.hpp"

namespace janus::semantics {

// -- dispatch

Expr* Expressions::value_or_effect(ast::Expr const* expression, Want want, TypeRef expected)
{
    Expr* const made = by_kind(expression, want, expected);
    if (want != Want::value) {
        parts_.stored_tables.drop_result(*made);
    }
    if (FileIndex* const index = recording(environment_)) {
        index->expressions.push_back({expression->span, made->type});
    }
    return made;
}

Expr* Expressions::by_kind(ast::Expr const* expression, Want want, TypeRef expected)
{
    using Kind = ast::ExprKind;
    Span const span = expression->span;
    switch (expression->kind) {
    case Kind::int_literal:
        return parts_.literals.integer(ast::as<ast::IntLiteral>(*expression), expected);
    case Kind::float_literal:
        return parts_.literals.floating(ast::as<ast::FloatLiteral>(*expression), expected);
    case Kind::string_literal:
        return parts_.literals.string(ast::as<ast::StringLiteral>(*expression));
    case Kind::char_literal: {
        if (TypeRef const wanted = expected ? resolve(expected) : nullptr;
            wanted && wanted->structure == environment_.builtins.string) {
            return fail(diagnostic(Code::S2001, span, "expected `String`, found a character")
                            .suggest("write it in double quotes")
                            .fix(diagnostics::replace_ends(span, '"', '"')));
        }
        auto* made =
            node<Integer>(ExprKind::integer, span, inference_.fresh(VariableKind::integer, span));
        made->low = ast::as<ast::CharLiteral>(*expression).code_point;
        if (ast::as<ast::CharLiteral>(*expression).is_closed) {
            body_.characters.push_back(made);
        }
        return made;
    }
    case Kind::bool_literal: {
        auto* made = node<Integer>(ExprKind::boolean, span, scalar(TypeKind::boolean));
        made->low = ast::as<ast::BoolLiteral>(*expression).value ? 1 : 0;
        return made;
    }
    case Kind::null_literal: {
        TypeRef const wanted = expected ? resolve(expected) : nullptr;
        if (wanted && wanted->kind == TypeKind::error) {
            return error_node(span);
        }
        bool const option = wanted && wanted->kind == TypeKind::option;
        return node<Expr>(ExprKind::none, span,
                          option ? wanted : environment_.option(any_or_integer(span)));
    }
    case Kind::interpolation:
        return parts_.literals.interpolation(ast::as<ast::Interpolation>(*expression));
    case Kind::name:
        return parts_.lookup.name(ast::as<ast::NameExpr>(*expression), expected);
    case Kind::member:
        return parts_.members.member(ast::as<ast::Member>(*expression), expected);
    case Kind::tuple_index:
        return parts_.members.tuple_index(ast::as<ast::TupleIndex>(*expression));
    case Kind::index:
        return parts_.members.index(ast::as<ast::Index>(*expression), expected);
    case Kind::call:
        return parts_.channels.unwrap_channel_call(
            parts_.calls.call(ast::as<ast::Call>(*expression), expected), expression, expected);
    case Kind::unary:
        return parts_.operators.unary(ast::as<ast::Unary>(*expression), expected);
    case Kind::binary:
        return parts_.operators.binary(ast::as<ast::Binary>(*expression), expected);
    case Kind::range:
        return parts_.operators.range(ast::as<ast::Range>(*expression));
    case Kind::pipe:
        return parts_.calls.pipe(ast::as<ast::Pipe>(*expression), expected);
    case Kind::propagate:
        return parts_.errors.propagate(ast::as<ast::Wrapped>(*expression));
    case Kind::unwrap:
        return parts_.errors.unwrap(ast::as<ast::Wrapped>(*expression));
    case Kind::await:
        return parts_.tasks.await(ast::as<ast::Wrapped>(*expression), want);
    case Kind::paren:
        return value_or_effect(ast::as<ast::Wrapped>(*expression).operand, want, expected);
    case Kind::catch_:
        return parts_.errors.catch_(ast::as<ast::Catch>(*expression), want, expected);
    case Kind::cast:
        return parts_.operators.cast(ast::as<ast::Cast>(*expression));
    case Kind::nursery:
        return parts_.tasks.nursery(ast::as<ast::Nursery>(*expression), want);
    case Kind::select:
        return parts_.channels.select(ast::as<ast::Select>(*expression), want, expected);
    case Kind::spawn:
        return parts_.spawning.spawn(ast::as<ast::Spawn>(*expression));
    case Kind::if_:
        return parts_.branches.if_(ast::as<ast::If>(*expression), want, expected);
    case Kind::match:
        return parts_.branches.match(ast::as<ast::Match>(*expression), want, expected);
    case Kind::block:
        return parts_.statements.block(*ast::as<ast::BlockExpr>(*expression).block, want, expected);
    case Kind::closure:
        return parts_.closures.closure(ast::as<ast::Closure>(*expression), expected);
    case Kind::array:
        return parts_.literals.array(ast::as<ast::Many>(*expression), expected);
    case Kind::array_repeat:
        return parts_.literals.array_repeat(ast::as<ast::ArrayRepeat>(*expression), expected);
    case Kind::tuple:
        return parts_.literals.tuple(ast::as<ast::Many>(*expression), expected);
    case Kind::enum_literal:
        return parts_.cases.enum_literal(ast::as<ast::Literal>(*expression), expected);
    case Kind::struct_literal:
        return parts_.structs.struct_literal(ast::as<ast::Literal>(*expression), expected);
    case Kind::table:
        return parts_.literals.table(ast::as<ast::Table>(*expression), expected);
    case Kind::return_:
    case Kind::break_:
    case Kind::continue_:
        return parts_.jumps.jump(ast::as<ast::Jump>(*expression));
    case Kind::fail:
        return parts_.jumps.fail_(ast::as<ast::Jump>(*expression));
    case Kind::error:
        return error_node(span);
    case Kind::deref:
        return fail(Code::S0100, span,
                    "raw pointers require `:sovereign` profile or higher (current: `:cluster`)");
    case Kind::comptime:
        return comptime(ast::as<ast::Wrapped>(*expression), want, expected);
    case Kind::with_context:
        return parts_.contexts.tail(ast::as<ast::WithContext>(*expression), want, expected);
    case Kind::at_call:
        return fail(Code::S0002, span, "there is no function `@{}`",
                    ast::as<ast::AtCall>(*expression).name.text);
    case Kind::operator_reference:
        return parts_.function_values.operator_value(ast::as<ast::OperatorReference>(*expression),
                                                     expected);
    }
    return error_node(span);
}

Expr* Expressions::check_time(ast::Expr const* expression, bool as_number)
{
    Expr* const made = check(expression, scalar(TypeKind::i64));
    TypeRef const duration = environment_.types.structure(environment_.builtins.duration);
    if (resolve(made->type) != duration) {
        return coerce(made, scalar(TypeKind::i64));
    }
    return as_number ? call_builtin(builtin_method(*duration->structure, "millis"), {made},
                                    scalar(TypeKind::i64), made->span)
                     : made;
}

// -- constant expressions
// Decides whether a checked expression is constant, which means that it always has the same value
// and has no side effects. `comptime` accepts only such expressions.

namespace {

class ConstantCheck final : public Visitor {
public:
    explicit ConstantCheck(Environment const& environment) : environment_(environment) {}

    /// Returns the first subexpression that is not constant, or null if there is none.
    Expr const* first_changing(Expr* expression)
    {
        visit(expression);
        return changing;
    }

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (changing) {
            return;
        }
        if (may_change(*slot)) {
            changing = slot;
        } else {
            for_each_child(*slot, *this);
        }
    }
    void visit(Stmt*& slot) override
    {
        if (slot->kind == StmtKind::let || slot->kind == StmtKind::expression) {
            for_each_child(*slot, *this);
        } else if (!changing) {
            changing = first_expression(*slot);
        }
    }
    void bind(Local& local) override { bound_.insert(&local); }

    Expr const* changing = nullptr;

private:
    bool may_change(Expr& node)
    {
        switch (node.kind) {
        case ExprKind::local: {
            Local const* local = as<LocalRef>(node).local;
            return !bound_.contains(local) && !environment_.local_constants.contains(local);
        }
        case ExprKind::global: {
            Global& global = *as<GlobalRef>(node).global;
            return global.mutable_ || !global.initial ||
                   ConstantCheck{environment_}.first_changing(global.initial);
        }
        case ExprKind::call: {
            Function const& function = *as<Call>(node).function;
            return function.kind != FunctionKind::builtin || !function.owner ||
                   function.owner->structure != environment_.builtins.string;
        }
        case ExprKind::intrinsic:
            return !is_pure(as<IntrinsicCall>(node).intrinsic);
        default:
            return !is_plain(node.kind);
        }
    }

    static bool is_pure(Intrinsic which)
    {
        return which == Intrinsic::abs || which == Intrinsic::min || which == Intrinsic::max ||
               which == Intrinsic::to_text || which == Intrinsic::format_text;
    }

    static bool is_plain(ExprKind kind)
    {
        switch (kind) {
        case ExprKind::function_reference:
        case ExprKind::self_reference:
        case ExprKind::call_value:
        case ExprKind::propagate:
        case ExprKind::closure:
        case ExprKind::return_:
        case ExprKind::break_:
        case ExprKind::continue_:
        case ExprKind::panic_none:
        case ExprKind::spawn_task:
        case ExprKind::nursery:
        case ExprKind::select:
            return false;
        default:
            return true;
        }
    }

    /// Returns the first expression in the statement, for a diagnostic to point at.
    static Expr const* first_expression(Stmt& statement)
    {
        class First final : public Visitor {
        public:
            using Visitor::visit;
            void visit(Expr*& slot) override { found = found ? found : slot; }

            Expr const* found = nullptr;
        };
        First first;
        for_each_child(statement, first);
        return first.found;
    }

    Environment const& environment_;
    std::set<Local const*> bound_;
};

} // namespace

/// Returns a copy of the block in which a final `yield e` is replaced by `e`.
static ast::Block with_yielded_value(Environment& environment, ast::Block const& block)
{
    ast::Block made = block;
    auto const* last =
        block.statements.empty() ? nullptr : ast::get_if<ast::Yield>(block.statements.back());
    if (!last || !last->value) {
        return made;
    }
    auto* value = environment.make<ast::ExprStmt>();
    value->kind = ast::StmtKind::expression;
    value->span = last->span;
    value->value = last->value;
    std::vector<ast::Stmt*> statements{block.statements.begin(), block.statements.end()};
    statements.back() = value;
    made.statements = environment.program.arena->list(statements);
    return made;
}

/// Accepts only expressions that are already constant, and leaves their evaluation to the C++
/// compiler.
Expr* Expressions::comptime(ast::Wrapped const& expression, Want want, TypeRef expected)
{
    ast::Expr const* operand = ast::without_parentheses(expression.operand);
    Expr* made = nullptr;
    if (auto const* whole = ast::get_if<ast::BlockExpr>(operand)) {
        made = parts_.statements.block(with_yielded_value(environment_, *whole->block), want,
                                       expected);
    } else {
        made = value_or_effect(operand, want, expected);
    }
    if (is_error(made)) {
        return made;
    }
    if (Expr const* changing = ConstantCheck{environment_}.first_changing(made)) {
        environment_.unsupported(changing->span, "a non-constant expression in `comptime`",
                                 "remove `comptime` to compute the value at run time");
    }
    return made;
}

} // namespace janus::semantics
