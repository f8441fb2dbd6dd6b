#include "semantics/check/expressions/literals.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/program/literal_rules.hpp"

#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

Expr* Literals::integer(ast::IntLiteral const& literal, TypeRef expected)
{
    TypeRef type = nullptr;
    if (!literal.suffix.empty()) {
        type = types().find_named(literal.suffix, {}, literal.span);
        if (!type || !is_numeric(type)) {
            return fail(Diagnostic{Code::S0003, literal.span,
                                   fmt::format("`{}` is not a numeric type", literal.suffix)});
        }
    }
    if (literal.too_large) {
        return fail(
            Diagnostic{Code::S2001, literal.span, "the literal is too large for any integer type"});
    }
    TypeRef const wanted = expected ? resolve(expected) : nullptr;
    if (!type && wanted && (is_integer(wanted) || wanted->kind == TypeKind::character)) {
        type = wanted;
    }
    auto* made = node<Integer>(ExprKind::integer, literal.span,
                               type ? type : inference_.fresh(VariableKind::integer, literal.span));
    made->low = literal.low;
    made->high = literal.high;
    made->huge = literal.high >> 63 != 0;
    return type && is_float(type) ? parts_.coercions.literal_as_float(made, type) : made;
}

void Literals::warn_of_numeric_characters(Span part)
{
    if (body_.characters.empty()) {
        return;
    }
    // A comparison and the distance between two characters are the same for every type.
    std::set<Expr const*> harmless;
    for (Expr const* const made : body_.nodes) {
        auto const* const binary = made->kind == ExprKind::binary ? &as<Binary>(*made) : nullptr;
        if (binary && (binary->op <= BinaryOp::greater_equal || binary->op == BinaryOp::subtract)) {
            harmless.insert({binary->left, binary->right});
        }
    }
    std::set<TypeRef> reported;
    for (Expr const* const literal : body_.characters) {
        if ((part.empty() || part.contains(literal->span)) &&
            inference_.is_variable(literal->type, VariableKind::integer) &&
            !harmless.contains(literal) && reported.insert(resolve(literal->type)).second) {
            report(Diagnostic{
                Code::W0064, literal->span,
                fmt::format("this literal is the number {}, because nothing here expects a `char`",
                            as<Integer>(*literal).low)}
                       .suggest("write a string in double quotes, or add `as char` or `as i64`")
                       .fix({diagnostics::insert_before(literal->span, "("),
                             diagnostics::insert_after(literal->span, " as char)")},
                            "add `as char`"));
        }
    }
}

Expr* Literals::floating(ast::FloatLiteral const& literal, TypeRef expected)
{
    TypeRef type = nullptr;
    if (!literal.suffix.empty()) {
        type = types().find_named(literal.suffix, {}, literal.span);
    }
    TypeRef const wanted = expected ? resolve(expected) : nullptr;
    if (!type && wanted && is_float(wanted)) {
        type = wanted;
    }
    if (type && !is_float(type)) {
        return fail(Diagnostic{
            Code::S2001, literal.span,
            fmt::format("a floating-point literal cannot have the type `{}`", literal.suffix)});
    }
    auto* made =
        node<Floating>(ExprKind::floating, literal.span,
                       type ? type : inference_.fresh(VariableKind::floating, literal.span));
    made->value = literal.value;
    return made;
}

Expr* Literals::string(ast::StringLiteral const& literal)
{
    if (literal.form == ast::StringForm::regex) { // the parser has already reported it
        return error_node(literal.span);
    }
    bool const bytes = literal.form == ast::StringForm::bytes;
    auto* made = node<Text>(bytes ? ExprKind::bytes : ExprKind::string, literal.span,
                            bytes ? environment_.types.structure(environment_.builtins.bytes)
                                  : environment_.string());
    made->value = literal.value;
    return made;
}

Expr* Literals::interpolation(ast::Interpolation const& literal)
{
    std::vector<InterpolationPart> parts;
    for (ast::InterpolationPart const& part : literal.parts) {
        InterpolationPart made;
        made.text = part.text;
        made.format = part.format;
        if (part.value) {
            made.value = parts_.intrinsics.displayed(
                check(part.value, parts_.intrinsics.type_of_null(part.value)));
        }
        if (part.value && !part.format.empty() && !is_error(made.value)) {
            if (std::string wrong = format_error(part.format, resolve(made.value->type));
                !wrong.empty()) {
                report(Diagnostic{Code::S2001, part.value->span, std::move(wrong)}.suggest(
                    "write a width (`8`, `<8`, `08`), a precision (`.2f`) or a base (`x`, `X`, "
                    "`b`)"));
            }
        }
        parts.push_back(made);
    }
    auto* made = node<Interpolation>(ExprKind::interpolation, literal.span, environment_.string());
    made->parts = list(parts);
    return made;
}

} // namespace janus::semantics
