#include "semantics/check/calls/intrinsics.hpp"

#include "semantics/check/body/parts.hpp"

#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

Expr* Intrinsics::displayed(Expr* value)
{
    TypeRef const type = resolve(value->type);
    if (type->kind == TypeKind::function || type->kind == TypeKind::void_) {
        return fail(Diagnostic{Code::S2001, value->span,
                               fmt::format("{} cannot be converted to a string", show(type))});
    }
    return value;
}

Expr* Intrinsics::print_call(Intrinsic which, ast::Call const& expression)
{
    std::vector<Expr*> arguments;
    for (ast::Argument const& argument : expression.arguments) {
        if (argument.value) {
            bool const interpolate =
                environment_.options.implicit_interpolation && arguments.empty();
            Expr* value = interpolate ? log_message(argument.value)
                                      : check(argument.value, type_of_null(argument.value));
            arguments.push_back(displayed(value));
        }
    }
    return intrinsic(which, std::move(arguments), scalar(TypeKind::void_), expression.span);
}

/// Checks the message of a `log` call. In a plain string literal, `{name}` and `{name.field}` are
/// interpolated, provided that all of them resolve.
Expr* Intrinsics::log_message(ast::Expr const* expression)
{
    auto const* literal = ast::get_if<ast::StringLiteral>(expression);
    if (!literal || literal->value.find('{') == std::string_view::npos) {
        return check(expression);
    }
    std::vector<InterpolationPart> parts;
    std::string_view rest = literal->value;
    while (true) {
        std::size_t const open = rest.find('{');
        if (open == std::string_view::npos) {
            break;
        }
        std::size_t const close = rest.find('}', open);
        if (close == std::string_view::npos) {
            return check(expression);
        }
        std::string_view path = rest.substr(open + 1, close - open - 1);
        InterpolationPart part;
        part.text = rest.substr(0, open);
        std::size_t const dot = path.find('.');
        Local* local = find_local(path.substr(0, dot));
        if (!local) {
            return check(expression);
        }
        part.value = parts_.lookup.named_local(local, expression->span);
        while (path.find('.') != std::string_view::npos) {
            path = path.substr(path.find('.') + 1);
            ast::Name const field{path.substr(0, path.find('.')), expression->span};
            TypeRef const type = resolve(part.value->type);
            bool known = false;
            if (type->kind == TypeKind::structure) {
                for (Field const& candidate : type->structure->fields) {
                    known = known || candidate.name == field.text;
                }
            }
            if (!known) {
                return check(expression);
            }
            part.value = parts_.members.member_of_value(part.value, field, expression->span);
        }
        parts.push_back(part);
        rest = rest.substr(close + 1);
    }
    parts.push_back({rest, nullptr, {}});
    auto* made =
        node<Interpolation>(ExprKind::interpolation, expression->span, environment_.string());
    made->parts = list(parts);
    return made;
}

Expr* Intrinsics::log_call(std::string_view level, ast::Call const& expression)
{
    if (level != "debug" && level != "info" && level != "warn" && level != "error") {
        return fail(Diagnostic{Code::S0002, expression.span,
                               fmt::format("`log` has no function `{}`", level)}
                        .suggest("use `debug`, `info`, `warn` or `error`"));
    }
    std::vector<Expr*> arguments;
    for (ast::Argument const& argument : expression.arguments) {
        if (!argument.value) {
            continue;
        }
        if (arguments.empty()) {
            arguments.push_back(displayed(log_message(argument.value)));
            continue;
        }
        auto* key = node<Text>(ExprKind::string, expression.span, environment_.string());
        key->value = argument.name.text;
        arguments.push_back(key);
        arguments.push_back(displayed(check(argument.value)));
    }
    if (arguments.empty()) {
        return wrong_argument_count(fmt::format("`log.{}`", level), 1, 0, expression.span);
    }
    auto* made =
        intrinsic(Intrinsic::log, std::move(arguments), scalar(TypeKind::void_), expression.span);
    made->text = level;
    return made;
}

Expr* Intrinsics::assert_call(ast::Call const& expression)
{
    if (expression.arguments.empty() || expression.arguments.size() > 2) {
        return wrong_argument_count("`assert`", 1, expression.arguments.size(), expression.span);
    }
    std::vector<Expr*> arguments{parts_.operators.boolean(expression.arguments[0].value)};
    if (expression.arguments.size() == 2) {
        arguments.push_back(check_as(expression.arguments[1].value, environment_.string()));
    }
    return intrinsic(Intrinsic::assert_, std::move(arguments), scalar(TypeKind::void_),
                     expression.span);
}

} // namespace janus::semantics
