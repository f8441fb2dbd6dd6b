#include "semantics/check/names/members.hpp"

#include "semantics/advice/fixes.hpp"
#include "semantics/check/body/parts.hpp"

#include <fmt/format.h>

namespace janus::semantics {

Expr* Members::index(ast::Index const& expression, TypeRef expected)
{
    if (Expr* made = parts_.function_values.instantiated(expression)) {
        return made;
    }
    if (expression.arguments.size() != 1 || expression.arguments[0].type) {
        return fail(
            Diagnostic{Code::S0005, expression.span, "an index must be a single value or range"});
    }
    if (!expression.optional) {
        return index_of(check(expression.base), expression, expected);
    }
    return parts_.errors.inside_option(*expression.base, expression.span, [&](Expr* value) {
        return index_of(value, expression, nullptr);
    });
}

Expr* Members::index_of(Expr* base, ast::Index const& expression, TypeRef expected)
{
    ast::IndexArgument const& argument = expression.arguments[0];
    TypeRef const type = resolve(base->type);
    if (type->kind == TypeKind::error) {
        return error_node(expression.span);
    }
    ast::Range colon;
    colon.low = argument.value;
    colon.high = argument.slice_end;
    colon.exclusive = true;
    auto const* bounds = argument.slice ? &colon : ast::get_if<ast::Range>(argument.value);
    if (bounds) {
        TypeRef const number = scalar(TypeKind::i64);
        Slice parts;
        parts.span = expression.span;
        parts.base = base;
        parts.low = bounds->low ? check_as(bounds->low, number) : nullptr;
        parts.high = bounds->high ? check_as(bounds->high, number) : nullptr;
        parts.exclusive = bounds->exclusive;
        return argument.slice_step ? slice_with_step(slice(parts, nullptr), argument.slice_step)
                                   : slice(parts, expected);
    }
    bool const map = is_map(type);
    TypeRef found = nullptr;
    if (map) {
        found = type->arguments[1];
    } else if (TypeRef const element = parts_.literals.list_element(type);
               element && type->kind != TypeKind::option) {
        found = element;
    } else if (type->kind == TypeKind::structure &&
               (type->structure == environment_.builtins.string ||
                type->structure == environment_.builtins.bytes)) {
        found = scalar(TypeKind::u8);
    }
    if (!found) {
        check(argument.value);
        Diagnostic problem{Code::S0005, expression.span,
                           fmt::format("{} cannot be indexed", show(type))};
        bool const part =
            type->kind == TypeKind::tuple && argument.value->kind == ast::ExprKind::int_literal;
        return fail(problem.suggest(part ? "write `.0` for the first element, `.1` for the second"
                                         : unwrap_help(type)));
    }
    auto* made = node<Index>(ExprKind::index, expression.span, found);
    made->base = base;
    made->index = check_as(argument.value, map ? type->arguments[0] : scalar(TypeKind::i64));
    return made;
}

/// Applies the step of a slice such as `xs[0:6:2]`, which selects every second element.
Expr* Members::slice_with_step(Expr* part, ast::Expr const* step)
{
    Expr* count = check_as(step, scalar(TypeKind::i64));
    if (is_error(part)) {
        return part;
    }
    if (part->type->kind == TypeKind::slice) {
        part = convert(Conversion::to_list, part, environment_.list(part->type->arguments[0]));
    }
    if (part->type->structure != environment_.builtins.list) {
        return fail(Diagnostic{Code::S0005, step->span,
                               fmt::format("{} cannot be sliced with a step", show(part->type))});
    }
    return call_builtin(builtin_method(*environment_.builtins.list, "step_by"), {part, count},
                        part->type, part->span);
}

/// Checks a slice expression. It yields a copy (a string, bytes or a list), unless the base or the
/// expected type is a slice, in which case it yields a view.
Expr* Members::slice(Slice parts, TypeRef expected)
{
    TypeRef const type = resolve(parts.base->type);
    Builtins const& known = environment_.builtins;
    bool const elements = type->kind == TypeKind::slice || type->kind == TypeKind::array ||
                          (type->kind == TypeKind::structure && type->structure == known.list);
    bool const text = type->kind == TypeKind::structure &&
                      (type->structure == known.string || type->structure == known.bytes);
    if (!elements && !text) {
        return fail(
            Diagnostic{Code::S0005, parts.span, fmt::format("{} cannot be sliced", show(type))});
    }
    TypeRef const wanted = expected ? resolve(expected) : nullptr;
    bool const view =
        type->kind == TypeKind::slice || (elements && wanted && wanted->kind == TypeKind::slice);
    TypeRef result = type;
    if (view) {
        result = environment_.slice(type->arguments[0]);
    } else if (type->kind == TypeKind::array) {
        result = environment_.list(type->arguments[0]);
    }
    auto* made = node<Slice>(ExprKind::slice, parts.span, result);
    made->base = parts.base;
    made->low = parts.low;
    made->high = parts.high;
    made->exclusive = parts.exclusive;
    if (type->kind == TypeKind::array) {
        made->base = convert(view ? Conversion::to_slice : Conversion::to_list, made->base,
                             view ? result : environment_.list(type->arguments[0]));
    }
    return made;
}

Expr* Members::array_length(Expr* array, Span span)
{
    auto* length = node<Integer>(ExprKind::integer, span, scalar(TypeKind::i64));
    length->low = resolve(array->type)->number;
    bool through_list = false;
    if (parts_.places.root_local(array, through_list) || array->kind == ExprKind::global) {
        return length;
    }
    auto* made = node<Block>(ExprKind::block, span, length->type);
    made->statements =
        list(std::vector<Stmt*>{wrap(convert(Conversion::forget, array, scalar(TypeKind::void_)))});
    made->value = length;
    return made;
}

Expr* Members::elements_of(Expr* array, Function const& method, Span span)
{
    TypeRef const type = resolve(array->type);
    if (type->kind != TypeKind::array || method.kind != FunctionKind::builtin) {
        return array;
    }
    TypeRef const element = type->arguments[0];
    if (!method.mutates_self) {
        return convert(Conversion::to_list, array, environment_.list(element));
    }
    parts_.places.require_place(array, {method.name, method.span}, span);
    return convert(Conversion::to_slice, array, environment_.slice(element));
}

bool Members::view_if_mutated(Expr& receiver, std::string_view method)
{
    TypeRef const type = resolve(receiver.type);
    if (receiver.kind != ExprKind::slice || type->structure != environment_.builtins.list ||
        !path_of(*as<Slice>(receiver).base)) {
        return false;
    }
    TypeRef const view = environment_.slice(type->arguments[0]);
    if (std::ranges::none_of(methods_of(environment_, view, method), &Function::mutates_self)) {
        return false;
    }
    receiver.type = view;
    return true;
}

void Members::as_view(Expr* value)
{
    TypeRef const type = resolve(value->type);
    if (value->kind != ExprKind::slice || type->kind != TypeKind::structure ||
        type->structure != environment_.builtins.list) {
        return;
    }
    Expr* const base = as<Slice>(*value).base;
    bool through_list = false;
    Local const* local = parts_.places.root_local(base, through_list);
    if (base->kind != ExprKind::convert && local && local->mutable_ &&
        local->kind == LocalKind::variable) {
        value->type = environment_.slice(type->arguments[0]);
    }
}

} // namespace janus::semantics
