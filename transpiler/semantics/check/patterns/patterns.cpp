#include "semantics/check/patterns/patterns.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/environment/environment.hpp"
#include "semantics/exhaustiveness/pattern_literals.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

Pattern* Patterns::wildcard(Span span, TypeRef type)
{
    return pattern_node<Pattern>(PatternKind::wildcard, span, type);
}

Pattern* Patterns::report_mismatch(Span span, std::string text)
{
    report(Diagnostic{Code::S5003, span, std::move(text)});
    return wildcard(span, environment_.error_type());
}

Pattern* Patterns::bind(ast::Name name, TypeRef type, Span span, bool mutable_)
{
    if (name.text == "_") {
        return wildcard(span, type);
    }
    auto* made = pattern_node<BindingPattern>(PatternKind::binding, span, type);
    made->local = bind_name(name.text, name.span, type, mutable_, alternatives_);
    return made;
}

/// Declares a variable. In a later alternative of an or-pattern, it returns the variable that the
/// first alternative declared.
Local* Patterns::bind_name(std::string_view name, Span span, TypeRef type, bool mutable_,
                           Alternatives* among)
{
    if (!among) {
        for (Local const* earlier : bound_) {
            if (earlier->name == name) {
                report(
                    Diagnostic{Code::S0008, span, fmt::format("the pattern binds `{}` twice", name)}
                        .at(earlier->span, "first bound here"));
            }
        }
        Local* const made = declare(name, span, type, mutable_);
        if (reading_pattern_) {
            bound_.push_back(made);
        }
        return made;
    }
    if (among->first) {
        among->names.push_back(bind_name(name, span, type, mutable_, among->around));
        return among->names.back();
    }
    for (Local* local : among->names) {
        if (local->name != name) {
            continue;
        }
        among->seen.push_back(local);
        record_name(environment_, span, local);
        if (!inference_.unify(local->type, type)) {
            report(Diagnostic{Code::S5003, span,
                              fmt::format("`{}` is {} here but {} in another alternative", name,
                                          show(type), show(local->type))}
                       .at(local->span, "first bound here"));
        }
        return local;
    }
    report(
        Diagnostic{Code::S5003, span, fmt::format("`{}` is not bound by every alternative", name)}
            .suggest("use `_` where the value does not matter"));
    return declare(name, span, type, mutable_);
}

/// Checks `p | q`. All alternatives must bind the same names.
Pattern* Patterns::either_pattern(ast::ManyPattern const& syntax, TypeRef type,
                                  bool mutable_bindings)
{
    auto* made = pattern_node<ManyPattern>(PatternKind::either, syntax.span, type);
    std::vector<Pattern*> parts;
    Alternatives names;
    names.around = alternatives_;
    alternatives_ = &names;
    for (ast::Pattern const* alternative : syntax.elements) {
        names.seen.clear();
        parts.push_back(pattern(alternative, type, mutable_bindings));
        for (Local const* local : names.names) {
            bool const bound =
                std::find(names.seen.begin(), names.seen.end(), local) != names.seen.end();
            if (!names.first && !bound) {
                report(Diagnostic{Code::S5003, alternative->span,
                                  fmt::format("this alternative does not bind `{}`", local->name)}
                           .at(local->span, "bound here"));
            }
        }
        names.first = false;
    }
    alternatives_ = names.around;
    made->elements = list(parts);
    return made;
}

Pattern* Patterns::pattern(ast::Pattern const* syntax, TypeRef type, bool mutable_bindings)
{
    bool const inside = std::exchange(reading_pattern_, true);
    Pattern* made = part_of_pattern(syntax, type, mutable_bindings);
    reading_pattern_ = inside;
    if (!inside) {
        bound_.clear();
    }
    return made;
}

Pattern* Patterns::part_of_pattern(ast::Pattern const* syntax, TypeRef type, bool mutable_bindings)
{
    using Kind = ast::PatternKind;
    switch (syntax->kind) {
    case Kind::wildcard:
        return wildcard(syntax->span, type);
    case Kind::path:
        return parts_.case_patterns.path_pattern(ast::as<ast::PathPattern>(*syntax), type,
                                                 mutable_bindings);
    case Kind::binding_at: {
        auto const& at = ast::as<ast::AtPattern>(*syntax);
        auto* made = pattern_node<BindingPattern>(PatternKind::binding, syntax->span, type);
        made->local = bind_name(at.name.text, at.name.span, type, mutable_bindings, alternatives_);
        made->inner = pattern(at.inner, type, mutable_bindings);
        // With several protocols, `m @ Inc` gives `m` the type of the protocol that declares `Inc`.
        bool const tells = made->inner->kind == PatternKind::case_ && !alternatives_;
        if (CasePattern const* one = tells ? &as<CasePattern>(*made->inner) : nullptr) {
            made->local->type = one->error ? one->error : one->type;
        }
        return made;
    }
    case Kind::literal:
    case Kind::not_literal:
        return literal_pattern(ast::as<ast::LiteralPattern>(*syntax), type);
    case Kind::range: {
        auto const& range = ast::as<ast::RangePattern>(*syntax);
        TypeRef const among = matched_type(resolve(type));
        if (among->kind == TypeKind::structure || among->kind == TypeKind::variants ||
            among->kind == TypeKind::tuple || among->kind == TypeKind::boolean) {
            return report_mismatch(
                syntax->span,
                fmt::format("a range pattern matches numbers or characters, not {}", show(among)));
        }
        auto* made = pattern_node<LiteralPattern>(PatternKind::range, syntax->span, type);
        made->value = check_as(range.low, type);
        made->high = check_as(range.high, type);
        made->exclusive = range.exclusive;
        return made;
    }
    case Kind::tuple:
    case Kind::either:
        return many_pattern(ast::as<ast::ManyPattern>(*syntax), type, mutable_bindings);
    case Kind::list:
        return list_pattern(ast::as<ast::ManyPattern>(*syntax), type, mutable_bindings);
    case Kind::fields:
        return parts_.case_patterns.struct_pattern(ast::as<ast::FieldsPattern>(*syntax).fields,
                                                   type, syntax->span, mutable_bindings);
    case Kind::rest:
        if (resolve(type)->kind == TypeKind::error) {
            break;
        }
        return report_mismatch(syntax->span,
                               "`..` is only allowed inside a list, tuple or struct pattern");
    case Kind::bits:
        return bits_pattern(ast::as<ast::BitsPattern>(*syntax), type, mutable_bindings);
    case Kind::error:
        break;
    }
    return wildcard(syntax->span, environment_.error_type());
}

Pattern* Patterns::literal_pattern(ast::LiteralPattern const& syntax, TypeRef type)
{
    TypeRef const scrutinee = resolve(type);
    if (syntax.value->kind == ast::ExprKind::null_literal) {
        if (scrutinee->kind != TypeKind::option && scrutinee->kind != TypeKind::error) {
            return report_mismatch(syntax.span, fmt::format("{} is never null", show(type)));
        }
        return pattern_node<Pattern>(PatternKind::none, syntax.span, type);
    }
    if (scrutinee->kind == TypeKind::option) {
        auto* made = pattern_node<ManyPattern>(PatternKind::some, syntax.span, type);
        made->elements =
            list(std::vector<Pattern*>{literal_pattern(syntax, scrutinee->arguments[0])});
        return made;
    }
    bool const negated = syntax.kind == ast::PatternKind::not_literal;
    auto* made = pattern_node<LiteralPattern>(
        negated ? PatternKind::not_literal : PatternKind::literal, syntax.span, type);
    Expr* value = check(syntax.value, type);
    made->value = parts_.coercions.try_coerce(value, type);
    if (!made->value) {
        return report_mismatch(syntax.span, fmt::format("expected a pattern of type {}, found {}",
                                                        show(type), show(value->type)));
    }
    return made;
}

bool Patterns::irrefutable(Pattern const& pattern) const
{
    auto all = [&](NodeList<Pattern*> elements) {
        for (Pattern const* element : elements) {
            if (element && !irrefutable(*element)) {
                return false;
            }
        }
        return true;
    };
    switch (pattern.kind) {
    case PatternKind::wildcard:
        return true;
    case PatternKind::binding: {
        Pattern const* inner = as<BindingPattern>(pattern).inner;
        return !inner || irrefutable(*inner);
    }
    case PatternKind::tuple:
        return all(as<ManyPattern>(pattern).elements);
    case PatternKind::structure:
        return all(as<StructPattern>(pattern).elements);
    case PatternKind::case_:
        return as<CasePattern>(pattern).elements.size() ==
                   as<CasePattern>(pattern).case_->fields.size() &&
               resolve(pattern.type)->variants &&
               resolve(pattern.type)->variants->cases.size() == 1 &&
               all(as<CasePattern>(pattern).elements);
    case PatternKind::list:
        return as<ListPattern>(pattern).has_rest && as<ListPattern>(pattern).front.empty() &&
               as<ListPattern>(pattern).back.empty();
    default:
        return false;
    }
}

} // namespace janus::semantics
