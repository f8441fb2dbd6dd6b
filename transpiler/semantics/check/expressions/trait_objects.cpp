// Converts values to trait objects (`&dyn Trait`).
#include "semantics/check/expressions/coercions.hpp"

#include "semantics/check/body/parts.hpp"

#include <fmt/format.h>

namespace janus::semantics {

Expr* Coercions::dynamic(Expr* value, TypeRef type)
{
    TypeRef from = resolve(value->type);
    bool const same_trait = from->kind == TypeKind::dyn && from->trait == type->trait;
    if (from == type || from->kind == TypeKind::error ||
        (same_trait && inference_.unify(from, type))) {
        return value;
    }
    if (from->kind == TypeKind::variable) {
        from = parts_.final_types.finish_type(from);
        inference_.unify(value->type, from);
    }
    // If the type's only impl is `Source[i64]`, that determines the `T` of `&dyn Source[T]`.
    if (std::vector<TypeRef> const all =
            implementations(environment_, inference_.shown(from), *type->trait);
        all.size() == 1) {
        inference_.unify(type, all.front());
    }
    if (!satisfies(environment_, inference_.shown(from), inference_.shown(type))) {
        std::string const trait = trait_name(type);
        return fail(
            Diagnostic{Code::S2003, value->span,
                       fmt::format("type {} does not implement trait `{}`", show(from), trait)}
                .suggest(fmt::format("write `impl {} for {} {{ … }}`", trait, to_string(from)))
                .at(type->trait->span, "declared here"));
    }
    return convert(Conversion::dynamic, value, type);
}

Expr* Coercions::dynamic_reference(ast::Unary const& expression, TypeRef type)
{
    Expr* const object = dynamic(check(expression.operand), type);
    return expression.op == ast::UnaryOp::reference_mut ? as_argument(object) : object;
}

Expr* as_argument(Expr* value)
{
    if (value->kind == ExprKind::convert && as<Convert>(*value).conversion == Conversion::dynamic) {
        as<Convert>(*value).shares = path_of(*as<Convert>(*value).operand).has_value();
    }
    return value;
}

} // namespace janus::semantics
