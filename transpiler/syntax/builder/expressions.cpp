//! Builds expressions.

#include <optional>

#include <fmt/format.h>

#include "syntax/builder/builder.hpp"
#include "syntax/syntax_error.hpp"

namespace janus::syntax {

using ast::BinaryOp;
using ast::ExprKind;
using diagnostics::Code;
using K = NodeKind;
using T = TokenKind;

// -- Operators

namespace {

// Levels of the precedence table of the language reference; higher binds tighter.
enum Level : int {
    pipe_level = 1,
    or_level,
    coalesce_level,
    and_level,
    equality_level,
    comparison_level,
    bit_or_level,
    bit_xor_level,
    bit_and_level,
    shift_level,
    range_level,
    term_level,
    factor_level,
    power_level,
};

struct Operator {
    int level = 0;
    BinaryOp op{};
    char const* janus = nullptr; // the Janus spelling, if this operator is from another language
};

/// `twice` says that a second `>` follows, because the lexer has no token for `>>`.
Operator operator_of(TokenKind kind, bool twice)
{
    switch (kind) {
    case T::bar_greater:
        return {pipe_level};
    case T::keyword_or:
        return {or_level, BinaryOp::or_};
    case T::bar_bar:
        return {or_level, BinaryOp::or_, "or"};
    case T::question_question:
        return {coalesce_level, BinaryOp::coalesce};
    case T::keyword_and:
        return {and_level, BinaryOp::and_};
    case T::ampersand_ampersand:
        return {and_level, BinaryOp::and_, "and"};
    case T::equal_equal:
        return {equality_level, BinaryOp::equal};
    case T::not_equal:
        return {equality_level, BinaryOp::not_equal};
    case T::less:
        return {comparison_level, BinaryOp::less};
    case T::less_equal:
        return {comparison_level, BinaryOp::less_equal};
    case T::greater:
        return twice ? Operator{shift_level, BinaryOp::shift_right}
                     : Operator{comparison_level, BinaryOp::greater};
    case T::greater_equal:
        return {comparison_level, BinaryOp::greater_equal};
    case T::bar:
        return {bit_or_level, BinaryOp::bit_or};
    case T::caret:
        return {bit_xor_level, BinaryOp::bit_xor};
    case T::ampersand:
        return {bit_and_level, BinaryOp::bit_and};
    case T::less_less:
        return {shift_level, BinaryOp::shift_left};
    case T::plus:
        return {term_level, BinaryOp::add};
    case T::plus_plus:
        return {term_level, BinaryOp::concatenate};
    case T::minus:
        return {term_level, BinaryOp::subtract};
    case T::star:
        return {factor_level, BinaryOp::multiply};
    case T::slash:
        return {factor_level, BinaryOp::divide};
    case T::percent:
        return {factor_level, BinaryOp::remainder};
    default:
        return {power_level, BinaryOp::power};
    }
}

} // namespace

/// Groups the flat list of one `expression` record by precedence.
class ExpressionBuilder {
public:
    ExpressionBuilder(Builder& builder, NodeView node)
        : builder_(builder), at_(node.begin()), end_(node.end())
    {}

    ast::Expr* run() { return binary(pipe_level); }

private:
    [[nodiscard]] bool more() const { return at_ != end_; }
    [[nodiscard]] NodeView peek() const { return *at_; }
    NodeView take()
    {
        NodeView const node = *at_;
        ++at_;
        return node;
    }

    [[nodiscard]] std::uint32_t operator_token(NodeView node) const
    {
        return builder_.is(node.first(), T::newline) ? node.first() + 1 : node.first();
    }

    ast::Expr* binary(int min_level)
    {
        ast::Expr* left = more() && peek().kind() == K::range_operator ? range(nullptr) : operand();
        while (more()) {
            NodeView const node = peek();
            if (node.kind() == K::range_operator) {
                if (range_level < min_level) {
                    break;
                }
                left = range(left);
                continue;
            }
            std::uint32_t const token = operator_token(node);
            bool const twice = token + 1 < node.last() && builder_.is(token + 1, T::greater);
            auto const op = operator_of(builder_.kind(token), twice);
            if (op.level < min_level) {
                break;
            }
            take();
            left = combine(left, op, token, twice);
        }
        return left;
    }

    ast::Expr* combine(ast::Expr* left, Operator op, std::uint32_t token, bool twice)
    {
        auto const op_span = builder_.span(token, token + (twice ? 2 : 1));
        if (op.janus != nullptr) {
            builder_.diagnostics_.add(
                diagnostics::Diagnostic(Code::P0018, op_span,
                                        fmt::format("`{}` is not Janus", builder_.text(token)))
                    .suggest(fmt::format("write `{}`", op.janus), op.janus));
        }
        ast::Expr* const right = binary(op.level == power_level ? power_level : op.level + 1);
        auto const whole = join(left->span, right->span);
        if (op.level == pipe_level) {
            auto* const pipe = builder_.make<ast::Pipe>(ExprKind::pipe, whole);
            pipe->left = left;
            pipe->right = right;
            return pipe;
        }
        if (!check(left, op, op_span)) {
            return builder_.error_expression(whole);
        }
        auto* const result = builder_.make<ast::Binary>(ExprKind::binary, whole);
        result->op = op.op;
        result->op_span = op_span;
        result->left = left;
        result->right = right;
        return result;
    }

    /// Reports misleading combinations of operators. Returns false if the expression is invalid.
    bool check(ast::Expr const* left, Operator op, source::Span op_span)
    {
        if (op.level == equality_level || op.level == comparison_level) {
            auto const* const inner = ast::get_if<ast::Binary>(left);
            if (inner != nullptr && level_of(inner->op) == op.level) {
                builder_.diagnostics_.add(
                    diagnostics::Diagnostic(Code::P0012, op_span, "comparisons cannot be chained")
                        .suggest("join two comparisons with `and`, or use parentheses"));
                return false;
            }
        }
        auto const* const unary = ast::get_if<ast::Unary>(left);
        if (op.level == power_level && unary != nullptr && unary->op == ast::UnaryOp::minus) {
            builder_.diagnostics_.add(
                diagnostics::Diagnostic(Code::W0012, left->span,
                                        "the minus binds tighter than `**` here")
                    .suggest("write `(-x) ** y` or `-(x ** y)` to say which is meant"));
        }
        return true;
    }

    static int level_of(BinaryOp op)
    {
        switch (op) {
        case BinaryOp::equal:
        case BinaryOp::not_equal:
            return equality_level;
        case BinaryOp::less:
        case BinaryOp::less_equal:
        case BinaryOp::greater:
        case BinaryOp::greater_equal:
            return comparison_level;
        default:
            return 0;
        }
    }

    ast::Expr* range(ast::Expr* low)
    {
        NodeView const node = take();
        bool const bounded =
            more() && peek().kind() != K::range_operator && peek().kind() != K::binary_operator;
        auto* const result = builder_.arena_.make<ast::Range>();
        result->low = low;
        result->high = bounded ? binary(term_level) : nullptr;
        result->exclusive = builder_.is(node.first(), T::dot_dot_less);
        auto const op_span = builder_.span(node);
        if (low != nullptr && low->kind == ExprKind::range) {
            builder_.report(Code::P0012, op_span, "ranges cannot be chained");
        }
        result->kind = ExprKind::range;
        result->span =
            join(low != nullptr ? low->span : op_span, bounded ? result->high->span : op_span);
        return result;
    }

    static bool is_tail(K kind)
    {
        return kind == K::catch_handler || kind == K::with_context || kind == K::cast ||
               kind == K::propagate;
    }

    static bool handles_error(K kind) { return kind == K::catch_handler || kind == K::propagate; }

    /// Returns whether error handling binds tighter than this prefix. `-f()?` means `-(f()?)`,
    /// because an error cannot be negated, whereas `await f()?` means `(await f())?`.
    bool wants_value(NodeView prefix) const
    {
        T const token = builder_.kind(prefix.first());
        return token == T::minus || token == T::keyword_not || token == T::tilde;
    }

    ast::Expr* with_suffixes(ast::Expr* base)
    {
        while (more() && !is_tail(peek().kind()) &&
               !peek().is(K::binary_operator, K::range_operator)) {
            base = builder_.suffix(base, take());
        }
        return base;
    }

    ast::Expr* operand()
    {
        std::vector<NodeView> prefixes;
        while (more() && peek().kind() == K::prefix_operator) {
            prefixes.push_back(take());
        }
        ast::Expr* result = with_suffixes(builder_.primary(take()));
        for (auto at = prefixes.rbegin(); at != prefixes.rend(); ++at) {
            while (wants_value(*at) && more() && handles_error(peek().kind())) {
                result = with_suffixes(builder_.tail(result, take()));
            }
            result = prefix(*at, result);
        }
        while (more() && is_tail(peek().kind())) {
            result = with_suffixes(builder_.tail(result, take()));
        }
        return result;
    }

    ast::Expr* prefix(NodeView node, ast::Expr* operand)
    {
        auto const whole = join(builder_.span(node), operand->span);
        std::optional<ast::UnaryOp> unary;
        ExprKind kind = ExprKind::unary;
        switch (builder_.kind(node.first())) {
        case T::minus:
            unary = ast::UnaryOp::minus;
            break;
        case T::keyword_not:
            unary = ast::UnaryOp::not_;
            break;
        case T::tilde:
            unary = ast::UnaryOp::bit_not;
            break;
        case T::ampersand:
            unary = node.last() - node.first() == 2 ? ast::UnaryOp::reference_mut
                                                    : ast::UnaryOp::reference;
            break;
        case T::keyword_await:
            kind = ExprKind::await;
            break;
        default:
            kind = ExprKind::comptime;
            break;
        }
        if (unary) {
            auto* const result = builder_.make<ast::Unary>(kind, whole);
            result->op = *unary;
            result->operand = operand;
            return result;
        }
        return builder_.wrapped(kind, whole, operand);
    }

    Builder& builder_;
    NodeView::Iterator at_;
    NodeView::Iterator end_;
};

ast::Expr* Builder::expression(NodeView node)
{
    // The tree of a chain is as deep as the chain is long, and later phases walk it recursively.
    constexpr std::size_t max_parts = 2000;
    std::size_t parts = 0;
    for ([[maybe_unused]] NodeView const child : node) {
        ++parts;
    }
    if (parts > max_parts) {
        report(Code::P0016, span(node), "this expression has too many parts");
        return error_expression(span(node));
    }
    return ExpressionBuilder(*this, node).run();
}

ast::Expr* Builder::error_expression(source::Span span)
{
    return make<ast::Expr>(ExprKind::error, span);
}

ast::Expr* Builder::wrapped(ExprKind kind, source::Span span, ast::Expr* operand)
{
    auto* const result = make<ast::Wrapped>(kind, span);
    result->operand = operand;
    return result;
}

ast::Expr* Builder::block_expression(ast::Block* block, source::Span span)
{
    auto* const result = make<ast::BlockExpr>(ExprKind::block, span);
    result->block = block;
    return result;
}

// -- Operands

ast::Expr* Builder::suffix(ast::Expr* base, NodeView node)
{
    auto const whole = join(base->span, span(node));
    switch (node.kind()) {
    case K::member:
        return member(base, node);
    case K::index:
    case K::optional_index:
        return index(base, node);
    case K::call:
        return call(base, node);
    case K::dereference:
        return wrapped(ExprKind::deref, whole, base);
    default:
        return wrapped(ExprKind::unwrap, whole, base);
    }
}

ast::Expr* Builder::member(ast::Expr* base, NodeView node)
{
    std::uint32_t const last = node.last() - 1;
    auto const whole = join(base->span, span(last));
    if (is(last, T::integer)) {
        auto* const result = make<ast::TupleIndex>(ExprKind::tuple_index, whole);
        result->base = base;
        result->optional = is(last - 1, T::question_dot);
        auto const* const number = static_cast<ast::IntLiteral const*>(integer(last));
        constexpr std::uint64_t max_index = 255;
        if (number->too_large || number->high != 0 || number->low > max_index ||
            !number->suffix.empty()) {
            report(Code::L0005, number->span, "this is not a valid tuple index");
        } else {
            result->index = static_cast<std::uint32_t>(number->low);
        }
        return result;
    }
    auto* const result = make<ast::Member>(ExprKind::member, whole);
    result->base = base;
    result->name = name(last);
    result->optional = is(last - 1, T::question_dot);
    return result;
}

ast::Expr* Builder::index(ast::Expr* base, NodeView node)
{
    auto* const result = make<ast::Index>(ExprKind::index, join(base->span, span(node)));
    result->base = base;
    result->optional = node.kind() == K::optional_index;
    std::vector<ast::IndexArgument> arguments;
    for (NodeView const child : node) {
        ast::IndexArgument argument;
        for (NodeView const part : child) {
            if (part.kind() == K::expression) {
                argument.value = expression(part);
            } else if (part.kind() == K::type) {
                argument.type = type(part);
            } else {
                if (auto const end = part.find(K::slice_end)) {
                    argument.slice_end = expression(end.front());
                }
                argument.slice_step = expression(part.find(K::slice_step).front());
            }
        }
        arguments.push_back(argument);
    }
    result->arguments = list(arguments);
    return result;
}

ast::Expr* Builder::call(ast::Expr* callee, NodeView node)
{
    auto* const result = make<ast::Call>(ExprKind::call, join(callee->span, span(node)));
    result->callee = callee;
    result->arguments = arguments(node);
    return result;
}

ast::List<ast::Argument> Builder::arguments(NodeView node)
{
    std::vector<ast::Argument> result;
    for (NodeView const child : node) {
        if (child.kind() == K::argument) {
            result.push_back(argument(child));
        }
    }
    return list(result);
}

ast::Argument Builder::argument(NodeView node)
{
    ast::Argument result;
    result.spread = is(node.first(), T::star_star);
    for (NodeView const child : node) {
        switch (child.kind()) {
        case K::name:
            result.name = name(child);
            break;
        case K::type:
            result.type = type(child);
            break;
        case K::operator_reference: {
            auto* const reference =
                make<ast::OperatorReference>(ExprKind::operator_reference, span(child));
            std::uint32_t const token =
                is(child.first(), T::paren_open) ? child.first() + 1 : child.first();
            reference->op = operator_of(kind(token), /*twice=*/false).op;
            result.value = reference;
            break;
        }
        default:
            result.value = expression(child);
            break;
        }
    }
    return result;
}

ast::Expr* Builder::tail(ast::Expr* operand, NodeView node)
{
    auto const whole = join(operand->span, span(node));
    switch (node.kind()) {
    case K::propagate: {
        if (is(node.first(), T::question_question)) {
            diagnostics_.add(
                diagnostics::Diagnostic(
                    Code::P0002, span(node),
                    "`??` gives a default value, and does not propagate two errors")
                    .suggest(std::string(propagate_twice_hint))
                    .fix({diagnostics::insert_before(operand->span, "("), {span(node), "?)?"}},
                         "propagate both errors"));
            return error_expression(whole);
        }
        return wrapped(ExprKind::propagate, whole, operand);
    }
    case K::cast: {
        auto* const result = make<ast::Cast>(ExprKind::cast, whole);
        result->operand = operand;
        result->type = type(node.front());
        return result;
    }
    case K::with_context: {
        auto* const result = make<ast::WithContext>(ExprKind::with_context, whole);
        auto const parts = node.children();
        result->operand = operand;
        result->context = expression(parts[0]);
        if (parts.size() > 1) {
            result->where = expression(parts[1]);
        }
        return result;
    }
    default:
        return catch_tail(operand, node);
    }
}

ast::Expr* Builder::catch_tail(ast::Expr* operand, NodeView node)
{
    auto* const result = make<ast::Catch>(ExprKind::catch_, join(operand->span, span(node)));
    result->operand = operand;
    for (NodeView const child : node) {
        switch (child.kind()) {
        case K::name:
            result->binding = name(child);
            break;
        case K::expression:
            result->value = expression(child);
            break;
        default:
            result->body = arm_body(child);
            break;
        }
    }
    return result;
}

// -- Primary expressions

ast::Expr* Builder::primary(NodeView node)
{
    switch (node.kind()) {
    case K::name_expression:
        return name_expression(node.first());
    case K::struct_literal:
        return literal_with_fields(ExprKind::struct_literal, node);
    case K::enum_literal:
        return literal_with_fields(ExprKind::enum_literal, node);
    case K::literal:
        return literal(node);
    case K::interpolation:
        return interpolation(node);
    case K::if_expression:
        return if_expression(node);
    case K::match_expression:
        return match_expression(node);
    case K::closure:
        return closure(node);
    case K::nursery:
        return nursery(node);
    case K::select_expression:
        return select(node);
    case K::spawn:
        return spawn(node);
    case K::group:
        return group(node);
    case K::array:
        return array(node);
    case K::table:
        return table(node);
    case K::jump:
        return jump(node);
    case K::block_expression:
        return block_expression(block(node.front()), span(node));
    case K::at_call: {
        auto* const result = make<ast::AtCall>(ExprKind::at_call, span(node));
        result->name = name(node.front());
        result->arguments = arguments(node);
        return result;
    }
    default:
        return error_expression(span(node));
    }
}

ast::Expr* Builder::name_expression(std::uint32_t token)
{
    if (is(token, T::word_nil)) {
        diagnostics_.add(diagnostics::Diagnostic(Code::P0018, span(token), "`nil` is not Janus")
                             .suggest("write `null`", "null"));
        return error_expression(span(token));
    }
    auto* const result = make<ast::NameExpr>(ExprKind::name, span(token));
    result->name = name(token);
    return result;
}

ast::Expr* Builder::literal_with_fields(ExprKind kind, NodeView node)
{
    auto* const result = make<ast::Literal>(kind, span(node));
    std::uint32_t path_end = node.first();
    while (path_end < node.last() && !is(path_end, T::brace_open)) {
        path_end = past(path_end);
    }
    result->path = path(node.first(), path_end);
    result->has_fields = is(node.last() - 1, T::brace_close);
    std::vector<ast::Type*> types;
    std::vector<ast::FieldInit> fields;
    for (NodeView const child : node) {
        if (child.kind() == K::type) {
            types.push_back(type(child));
            continue;
        }
        ast::FieldInit field;
        field.spread = is(child.first(), T::dot_dot);
        for (NodeView const part : child) {
            if (part.kind() == K::name) {
                field.name = name(part);
            } else {
                field.value = expression(part);
            }
        }
        fields.push_back(field);
    }
    result->type_arguments = list(types);
    result->fields = list(fields);
    return result;
}

ast::Expr* Builder::many(ExprKind kind, NodeView node)
{
    auto* const result = make<ast::Many>(kind, span(node));
    std::vector<ast::Expr*> elements;
    for (NodeView const child : node) {
        elements.push_back(expression(child));
    }
    result->elements = list(elements);
    return result;
}

ast::Expr* Builder::group(NodeView node)
{
    auto const parts = node.children();
    std::uint32_t before_close = node.last() - 2;
    if (is(before_close, T::newline)) {
        --before_close;
    }
    if (parts.size() != 1 || is(before_close, T::comma)) {
        return many(ExprKind::tuple, node);
    }
    return wrapped(ExprKind::paren, span(node), expression(parts[0]));
}

ast::Expr* Builder::array(NodeView node)
{
    auto const count = node.find(K::array_count);
    if (!count) {
        return many(ExprKind::array, node);
    }
    auto* const result = make<ast::ArrayRepeat>(ExprKind::array_repeat, span(node));
    result->value = expression(node.front());
    result->count = expression(count.front());
    return result;
}

ast::Expr* Builder::table(NodeView node)
{
    auto* const result = make<ast::Table>(ExprKind::table, span(node));
    std::vector<ast::TableEntry> entries;
    for (NodeView const child : node) {
        ast::TableEntry entry;
        for (NodeView const part : child) {
            if (part.kind() == K::expression) {
                (part.last() == child.last() ? entry.value : entry.key) = expression(part);
            } else if (part.kind() == K::name) {
                auto* const key = make<ast::NameExpr>(ExprKind::name, span(part));
                key->name = name(part);
                entry.key = key;
            } else {
                entry.key = literal(part);
            }
        }
        entries.push_back(entry);
    }
    result->entries = list(entries);
    return result;
}

ast::List<ast::ClosureParameter> Builder::closure_parameters(NodeView node)
{
    std::vector<ast::ClosureParameter> result;
    if (node.is(K::parameters)) {
        for (auto const& parameter : parameters(node)) {
            auto* const bound = make<ast::PathPattern>(ast::PatternKind::path, parameter.name.span);
            bound->path = list<ast::Name>({parameter.name});
            result.push_back({bound, parameter.type});
        }
        return list(result);
    }
    for (NodeView const child : node) {
        auto const typed = child.find(K::type);
        result.push_back({pattern(child.front()), typed ? type(typed) : nullptr});
    }
    return list(result);
}

ast::Expr* Builder::closure(NodeView node)
{
    auto* const result = make<ast::Closure>(ExprKind::closure, span(node));
    result->parameters = closure_parameters(node.front());
    if (auto const written = node.find(K::return_type)) {
        result->result = type(written.front());
    }
    if (auto const inner = node.find(K::block)) {
        result->body = block(inner);
        return result;
    }
    if (node.find(K::assign_operator)) {
        ast::Stmt* const one = assign(node);
        result->body = block_of({one}, one->span);
        return result;
    }
    result->expression = true;
    result->body = block_of(expression(node.find(K::expression)));
    return result;
}

ast::Expr* Builder::spawn(NodeView node)
{
    auto* const result = make<ast::Spawn>(ExprKind::spawn, span(node));
    result->async = kind(node.first()) == T::keyword_async;
    std::vector<ast::Argument> options;
    for (NodeView const child : node) {
        if (child.kind() == K::block) {
            result->body = block(child);
        } else if (child.kind() == K::spawn_option) {
            ast::Argument& option = options.emplace_back();
            for (NodeView const part : child) {
                if (part.kind() == K::name) {
                    option.name = name(part);
                } else {
                    option.value = expression(part);
                }
            }
        } else {
            result->target = expression(child);
        }
    }
    result->options = list(options);
    return result;
}

ast::Expr* Builder::nursery(NodeView node)
{
    auto* const result = make<ast::Nursery>(ExprKind::nursery, span(node));
    result->arguments = arguments(node);
    for (NodeView const child : node) {
        bool const in_handler = result->body != nullptr;
        switch (child.kind()) {
        case K::nursery_context:
            result->context = expression(child.front());
            break;
        case K::name:
            (in_handler ? result->error : result->name) = name(child);
            break;
        case K::block:
            (in_handler ? result->handler : result->body) = block(child);
            break;
        default:
            break;
        }
    }
    return result;
}

ast::Expr* Builder::jump(NodeView node)
{
    auto const kind_of = [&] {
        switch (kind(node.first())) {
        case T::keyword_return:
            return ExprKind::return_;
        case T::keyword_break:
            return ExprKind::break_;
        case T::keyword_continue:
            return ExprKind::continue_;
        default:
            return ExprKind::fail;
        }
    };
    auto* const result = make<ast::Jump>(kind_of(), span(node));
    for (NodeView const child : node) {
        if (child.kind() == K::label) {
            result->label = name(child.first());
        } else {
            result->value = expression(child);
        }
    }
    return result;
}

} // namespace janus::syntax
