// Checks the literals for numbers, strings, lists and tuples.

#include "semantics/check/expressions/expressions.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/declare/array_sizes.hpp"
#include "semantics/program/literal_rules.hpp"

namespace janus::semantics {

// -- numbers and strings

Expr* Literals::integer(ast::IntLiteral const& literal, TypeRef expected)
{
    TypeRef type = nullptr;
    if (!literal.suffix.empty()) {
        type = types().find_named(literal.suffix, {}, literal.span);
        if (!type || !is_numeric(type)) {
            return fail(Code::S0003, literal.span, "`{}` is not a numeric type", literal.suffix);
        }
    }
    if (literal.too_large) {
        return fail(Code::S2001, literal.span, "the literal is too large for any integer type");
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
            report(
                diagnostic(Code::W0064, literal->span,
                           "this literal is the number {}, because nothing here expects a `char`",
                           as<Integer>(*literal).low)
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
        return fail(Code::S2001, literal.span, "a floating-point literal cannot have the type `{}`",
                    literal.suffix);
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

// -- lists and tuples

TypeRef Literals::known_type(Expr const* made) const
{
    TypeRef const type = resolve(made->type);
    // After an element such as `(1, null)`, later tuples may write the optional part without
    // `Some`.
    auto const optional = [this](TypeRef part) { return resolve(part)->kind == TypeKind::option; };
    bool const partly =
        type->kind == TypeKind::tuple && std::ranges::any_of(type->arguments, optional);
    bool const known = type->kind == TypeKind::variants || type->kind == TypeKind::function;
    return known || partly ? type : nullptr;
}

TypeRef Literals::list_element(TypeRef expected)
{
    if (!expected) {
        return nullptr;
    }
    expected = resolve(expected);
    if (expected->kind == TypeKind::error) {
        return expected;
    }
    if (expected->kind == TypeKind::option || expected->kind == TypeKind::result) {
        return list_element(expected->arguments[0]);
    }
    if (expected->kind == TypeKind::array || expected->kind == TypeKind::slice ||
        expected->structure == environment_.builtins.list) {
        return expected->arguments[0];
    }
    return nullptr;
}

Expr* Literals::array(ast::Many const& literal, TypeRef expected)
{
    TypeRef element = list_element(expected);
    std::vector<Expr*> elements;
    for (ast::Expr const* written : literal.elements) {
        TypeRef const hint = elements.empty() ? nullptr : known_type(elements.front());
        elements.push_back(element ? check_as(written, element) : check(written, hint));
    }
    if (std::ranges::any_of(elements, [this](Expr* made) { return is_error(made); })) {
        return error_node(literal.span);
    }
    if (!element) {
        element = parts_.coercions.common_type(elements);
        if (!element) {
            element = any(literal.span);
        }
        for (Expr*& made : elements) {
            made = coerce(made, element);
        }
    }
    TypeRef type = environment_.list(element);
    if (expected && resolve(expected)->kind == TypeKind::array) {
        type = resolve(expected);
        if (type->number != elements.size()) {
            return fail(Code::S2001, literal.span, "expected {}, found {}",
                        count_with_noun(type->number, "element"), elements.size());
        }
    }
    auto* made = node<Many>(ExprKind::list, literal.span, type);
    made->elements = list(elements);
    return made;
}

Expr* Literals::array_repeat(ast::ArrayRepeat const& literal, TypeRef expected)
{
    TypeRef const element = list_element(expected);
    TypeRef const wanted = expected ? resolve(expected) : nullptr;
    auto* made = node<Repeat>(ExprKind::repeat, literal.span, nullptr);
    made->value = element ? check_as(literal.value, element) : check(literal.value);
    made->count = check_as(literal.count, scalar(TypeKind::i64));
    made->type = environment_.list(element ? element : made->value->type);
    if (!wanted || wanted->kind != TypeKind::array) {
        return made;
    }
    auto const count = array_size(environment_, body_.context, *literal.count);
    if (!count) {
        return error_node(literal.span);
    }
    if (*count != wanted->number) {
        return fail(Code::S2001, literal.span, "expected {}, found {}",
                    count_with_noun(wanted->number, "element"), *count);
    }
    made->type = wanted;
    return made;
}

Expr* Literals::tuple(ast::Many const& literal, TypeRef expected)
{
    if (literal.elements.empty()) {
        return unit(literal.span);
    }
    TypeRef wanted = expected ? resolve(expected) : nullptr;
    if (wanted && (wanted->kind == TypeKind::option || wanted->kind == TypeKind::result)) {
        wanted = resolve(wanted->arguments[0]);
    }
    bool const shaped = wanted && wanted->kind == TypeKind::tuple &&
                        wanted->arguments.size() == literal.elements.size();
    std::vector<Expr*> elements;
    std::vector<TypeRef> parts;
    for (std::size_t at = 0; at < literal.elements.size(); ++at) {
        elements.push_back(shaped ? check_as(literal.elements[at], wanted->arguments[at])
                                  : check(literal.elements[at]));
        parts.push_back(shaped ? wanted->arguments[at] : elements.back()->type);
    }
    auto* made = node<Many>(ExprKind::tuple, literal.span,
                            environment_.types.composite(TypeKind::tuple, std::move(parts)));
    made->elements = list(elements);
    return made;
}

} // namespace janus::semantics
