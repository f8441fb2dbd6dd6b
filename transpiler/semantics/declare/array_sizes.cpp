// Evaluates the constant expression that is the size of an array.

#include "semantics/declare/array_sizes.hpp"

#include "semantics/advice/candidates.hpp"
#include "semantics/environment/library.hpp"
#include "semantics/program/report.hpp"

namespace janus::semantics {

namespace {

using Number = std::optional<std::int64_t>;

/// The size is limited because an array is stored inline, often on a stack.
constexpr std::int64_t max_array_size = 1 << 20;
/// Bounds the recursion, because constants may be defined in terms of each other.
constexpr int max_size_depth = 32;
/// A number up to `max_array_size` can be shifted this far without an overflow.
constexpr std::int64_t max_size_shift = 40;
/// Keeps each literal well within the range of `std::int64_t`.
constexpr std::uint64_t max_size_literal = (std::uint64_t{1} << 62) - 1;

Number combine(ast::BinaryOp op, std::int64_t left, std::int64_t right)
{
    std::int64_t result = 0;
    switch (op) {
    case ast::BinaryOp::add:
        return __builtin_add_overflow(left, right, &result) ? Number{} : result;
    case ast::BinaryOp::subtract:
        return __builtin_sub_overflow(left, right, &result) ? Number{} : result;
    case ast::BinaryOp::multiply:
        return __builtin_mul_overflow(left, right, &result) ? Number{} : result;
    case ast::BinaryOp::divide:
        return right <= 0 ? Number{} : left / right;
    case ast::BinaryOp::shift_left:
        return left < 0 || right < 0 || right > max_size_shift || left > max_array_size
                   ? Number{}
                   : left << right;
    default:
        return {};
    }
}

/// Evaluates the constant expression that is the size of an array.
class SizeReader {
public:
    SizeReader(Environment& environment, TypeContext const& context)
        : environment_(environment), context_(context)
    {}

    Number read(ast::Expr const* value, int depth = 0)
    {
        if (depth > max_size_depth) {
            return {};
        }
        if (auto const* literal = ast::get_if<ast::IntLiteral>(value)) {
            return literal->too_large || literal->high || literal->low > max_size_literal
                       ? Number{}
                       : static_cast<std::int64_t>(literal->low);
        }
        if (value->kind == ast::ExprKind::paren) {
            return read(static_cast<ast::Wrapped const*>(value)->operand, depth + 1);
        }
        if (auto const* operation = ast::get_if<ast::Binary>(value)) {
            Number const left = read(operation->left, depth + 1);
            Number const right = read(operation->right, depth + 1);
            return left && right ? combine(operation->op, *left, *right) : Number{};
        }
        return named(value, depth);
    }

private:
    /// Evaluates the name of a constant, such as `N` or `limits.N`.
    Number named(ast::Expr const* value, int depth)
    {
        if (auto const* name = ast::get_if<ast::NameExpr>(value)) {
            if (Local const* local =
                    context_.locals ? context_.locals->find(name->name.text) : nullptr) {
                auto const found = environment_.local_constants.find(local);
                return found == environment_.local_constants.end() ? Number{}
                                                                   : read(found->second, depth + 1);
            }
            return global(context_.scope->find(name->name.text).global, depth);
        }
        auto const* member = ast::get_if<ast::Member>(value);
        auto const* space = member ? ast::get_if<ast::NameExpr>(member->base) : nullptr;
        Symbol const module =
            space ? context_.scope->find_before(space->name.text, member->name.text) : Symbol{};
        return module.kind == SymbolKind::module
                   ? global(module.module->find_own(member->name.text).global, depth)
                   : Number{};
    }

    Number global(Global const* global, int depth)
    {
        auto const found = environment_.global_syntax.find(global);
        if (found == environment_.global_syntax.end() || global->mutable_) {
            return {};
        }
        auto const* let = ast::get_if<ast::Let>(found->second.statement);
        return let && let->value ? read(let->value, depth + 1) : Number{};
    }

    Environment& environment_;
    TypeContext const& context_;
};

/// Returns the name if the size is a single undeclared name, and an empty name otherwise.
ast::Name unknown_name(TypeContext const& context, ast::Expr const& size)
{
    auto const* name = ast::get_if<ast::NameExpr>(ast::without_parentheses(&size));
    bool const known = !name || (context.locals && context.locals->find(name->name.text)) ||
                       context.scope->find(name->name.text) ||
                       std::ranges::any_of(context.generics, [&](TypeParameter const& each) {
                           return each.name == name->name.text;
                       });
    return known ? ast::Name{} : name->name;
}

void report_unknown(Environment& environment, ModuleScope const& scope, ast::Name name)
{
    if (scope.is_poisoned(name.text)) {
        return;
    }
    auto problem = diagnostic(Code::S0001, name.span, "undefined identifier `{}`", name.text);
    suggest_nearest(problem, name.text, value_names(scope, name.text));
    environment.report(std::move(problem));
}

} // namespace

bool may_be_size(ast::Expr const* value)
{
    return value->kind == ast::ExprKind::int_literal || value->kind == ast::ExprKind::paren ||
           value->kind == ast::ExprKind::binary || value->kind == ast::ExprKind::name;
}

std::optional<std::uint64_t> array_size(Environment& environment, TypeContext const& context,
                                        ast::Expr const& size)
{
    if (size.kind == ast::ExprKind::error) {
        return {};
    }
    Number const number = SizeReader{environment, context}.read(&size);
    if (number && *number >= 0 && *number <= max_array_size) {
        return static_cast<std::uint64_t>(*number);
    }
    if (number) {
        environment.report(
            diagnostic(Code::S2001, size.span, "an array cannot have {} elements", *number)
                .suggest("use a list, `[T]`, which may have any length"));
    } else if (ast::Name const name = unknown_name(context, size)) {
        report_unknown(environment, *context.scope, name);
    } else {
        environment.report(
            diagnostic(Code::S2001, size.span, "the size of an array must be known at compile time")
                .note("a size may use integer literals, `const` and `let` names for them, and `+ - "
                      "* / <<`")
                .suggest("use a list, `[T]`, if the length is only known at run time"));
    }
    return {};
}

} // namespace janus::semantics
