// Checks tuple patterns, list patterns, and bit patterns such as `<<version: 4, length: 12,
// ...rest>>`, which split bytes into integers.
#include "semantics/check/patterns/patterns.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/check/plural.hpp"

#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

Pattern* Patterns::many_pattern(ast::ManyPattern const& syntax, TypeRef type, bool mutable_bindings)
{
    TypeRef const scrutinee = resolve(type);
    if (syntax.kind == ast::PatternKind::either) {
        return either_pattern(syntax, type, mutable_bindings);
    }
    if (inference_.is_variable(scrutinee, VariableKind::any)) {
        std::vector<TypeRef> parts;
        for (ast::Pattern const* element : syntax.elements) {
            parts.push_back(any(element->span));
        }
        inference_.unify(scrutinee,
                         environment_.types.composite(TypeKind::tuple, std::move(parts)));
        return many_pattern(syntax, type, mutable_bindings);
    }
    if (scrutinee->kind == TypeKind::void_ && syntax.elements.empty()) {
        return wildcard(syntax.span, type); // `Ok(())`
    }
    if (scrutinee->kind != TypeKind::tuple ||
        scrutinee->arguments.size() != syntax.elements.size()) {
        if (scrutinee->kind != TypeKind::error) {
            report_mismatch(syntax.span,
                            fmt::format("a tuple pattern with {} cannot match {}",
                                        count_with_noun(syntax.elements.size(), "element"),
                                        show(type)));
        }
        for (ast::Pattern const* element : syntax.elements) {
            pattern(element, environment_.error_type(), mutable_bindings);
        }
        return wildcard(syntax.span, environment_.error_type());
    }
    auto* made = pattern_node<ManyPattern>(PatternKind::tuple, syntax.span, type);
    std::vector<Pattern*> elements;
    for (std::size_t at = 0; at < syntax.elements.size(); ++at) {
        elements.push_back(
            pattern(syntax.elements[at], scrutinee->arguments[at], mutable_bindings));
    }
    made->elements = list(elements);
    return made;
}

Pattern* Patterns::list_pattern(ast::ManyPattern const& syntax, TypeRef type, bool mutable_bindings)
{
    TypeKind const kind = resolve(type)->kind;
    bool const is_wrapped = kind == TypeKind::option || kind == TypeKind::result;
    TypeRef element = is_wrapped ? nullptr : parts_.literals.list_element(type);
    if (!element) {
        if (kind != TypeKind::error) {
            report_mismatch(syntax.span, fmt::format("a list pattern cannot match {}", show(type)));
        }
        type = element = environment_.error_type();
    }
    auto* made = pattern_node<ListPattern>(PatternKind::list, syntax.span, type);
    std::vector<Pattern*> front;
    std::vector<Pattern*> back;
    for (ast::Pattern const* part : syntax.elements) {
        if (auto const* rest = ast::get_if<ast::RestPattern>(part)) {
            if (made->has_rest) {
                report(
                    Diagnostic{Code::S5003, part->span, "a list pattern can have only one `..`"});
            }
            made->has_rest = true;
            if (rest->name) {
                made->rest = bind_name(rest->name.text, rest->name.span, type, mutable_bindings,
                                       alternatives_);
            }
            continue;
        }
        (made->has_rest ? back : front).push_back(pattern(part, element, mutable_bindings));
    }
    made->front = list(front);
    made->back = list(back);
    return made;
}

namespace {

constexpr std::int64_t max_bit_width = 64;

std::int64_t width_of(ast::Expr const& written)
{
    auto const& literal = ast::as<ast::IntLiteral>(written);
    bool const large = literal.too_large || literal.high || literal.low > max_bit_width;
    return large ? max_bit_width + 1 : static_cast<std::int64_t>(literal.low);
}

} // namespace

Pattern* Patterns::bits_pattern(ast::BitsPattern const& syntax, TypeRef type, bool mutable_bindings)
{
    TypeRef const bytes = environment_.types.structure(environment_.builtins.bytes);
    auto* made = pattern_node<BitsPattern>(PatternKind::bits, syntax.span, type);
    std::vector<BitsPart> parts;
    std::int64_t total = 0;
    bool fits = true;
    auto const refuse = [&](Span span, std::string const& text) {
        report(Diagnostic{Code::S5003, span, text});
        fits = false;
    };
    for (ast::BitsPart const& part : syntax.parts) {
        TypeRef const taken = part.width ? scalar(TypeKind::i64) : bytes;
        Expr* const constant = part.width ? bits_constant(part.name) : nullptr;
        bool const ignored = constant || part.name.text == "_";
        Local* local = ignored ? nullptr
                               : bind_name(part.name.text, part.name.span, taken, mutable_bindings,
                                           alternatives_);
        if (made->has_rest) {
            refuse(part.name.span, "nothing can follow `...`, which matches all remaining bytes");
        } else if (!part.width) {
            made->has_rest = true;
            made->rest = local;
        } else {
            std::int64_t const width = width_of(*part.width);
            if (width == 0 || width > max_bit_width) {
                refuse(part.width->span, "the width must be between 1 and 64 bits");
            }
            total += width;
            parts.push_back({local, width, constant});
        }
    }
    if (fits && total % 8 != 0) {
        refuse(syntax.span,
               fmt::format("the widths add up to {} bits, which is not a whole number of bytes",
                           total));
    }
    TypeRef const scrutinee = resolve(type);
    if (scrutinee != bytes && scrutinee->kind != TypeKind::error) {
        return report_mismatch(syntax.span,
                               fmt::format("a bit pattern matches `Bytes`, not {}", show(type)));
    }
    made->parts = list(parts);
    return fits ? made : wildcard(syntax.span, environment_.error_type());
}

} // namespace janus::semantics
