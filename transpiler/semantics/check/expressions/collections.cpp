#include "semantics/check/expressions/literals.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/check/plural.hpp"
#include "semantics/declare/type_reader.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

TypeRef Literals::known_type(Expr const* made) const
{
    TypeRef const type = resolve(made->type);
    // After an element such as `(1, null)`, later tuples may write the optional part without
    // `Some`.
    auto const optional = [this](TypeRef part) { return resolve(part)->kind == TypeKind::option; };
    bool const partly = type->kind == TypeKind::tuple &&
                        std::any_of(type->arguments.begin(), type->arguments.end(), optional);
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
        (expected->kind == TypeKind::structure &&
         expected->structure == environment_.builtins.list)) {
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
    if (std::any_of(elements.begin(), elements.end(),
                    [this](Expr* made) { return is_error(made); })) {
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
            return fail(
                Diagnostic{Code::S2001, literal.span,
                           fmt::format("expected {}, found {}",
                                       count_with_noun(type->number, "element"), elements.size())});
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
        return fail(Diagnostic{Code::S2001, literal.span,
                               fmt::format("expected {}, found {}",
                                           count_with_noun(wanted->number, "element"), *count)});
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
