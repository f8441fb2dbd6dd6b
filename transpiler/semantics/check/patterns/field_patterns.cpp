#include "semantics/check/patterns/case_patterns.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/check/plural.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

/// Binds the names in an invalid pattern, so that their uses are not reported as undefined.
void CasePatterns::bind_names(ast::List<ast::FieldPattern> fields, bool mutable_bindings)
{
    TypeRef const unknown = environment_.error_type();
    for (ast::FieldPattern const& field : fields) {
        if (field.pattern) {
            parts_.patterns.pattern(field.pattern, unknown, mutable_bindings);
        } else if (field.name) {
            parts_.patterns.bind(field.name, unknown, field.name.span, mutable_bindings);
        }
    }
}

/// The struct or case whose fields a pattern names.
struct CasePatterns::FieldOwner {
    std::string name; // as shown in diagnostics
    Span span;
    TypeRef type = nullptr;
    std::vector<Field const*> fields;
};

/// Checks `{ a, b: pattern }`, and stores each subpattern at the index of its field.
NodeList<Pattern*> CasePatterns::field_patterns(ast::List<ast::FieldPattern> written,
                                                FieldOwner const& owner,
                                                std::vector<Pattern*> elements,
                                                bool mutable_bindings)
{
    std::vector<std::string_view> names;
    for (Field const* known : owner.fields) {
        names.push_back(known->name);
    }
    for (ast::FieldPattern const& field : written) {
        if (!field.name) {
            continue;
        }
        auto const found = std::find(names.begin(), names.end(), field.name.text);
        if (found == names.end()) {
            Diagnostic problem{Code::S5003, field.name.span,
                               fmt::format("{} has no field `{}`", owner.name, field.name.text)};
            suggest_nearest(problem, field.name.text, names);
            if (!body_.context.scope->is_poisoned(field.name.text)) {
                report(problem.at(owner.span, "declared here"));
            }
            parts_.patterns.bind(field.name, environment_.error_type(), field.name.span,
                                 mutable_bindings);
            continue;
        }
        auto const at = static_cast<std::size_t>(found - names.begin());
        parts_.members.use_field(owner.type, *owner.fields[at], field.name.span);
        TypeRef const inner = parts_.members.field_type(owner.type, *owner.fields[at]);
        elements[at] =
            field.pattern
                ? parts_.patterns.pattern(field.pattern, inner, mutable_bindings)
                : parts_.patterns.bind(field.name, inner, field.name.span, mutable_bindings);
    }
    return list(elements);
}

Pattern* CasePatterns::case_pattern(ast::PathPattern const& syntax, TypeRef type, Case const& case_,
                                    bool mutable_bindings)
{
    auto* made = pattern_node<CasePattern>(PatternKind::case_, syntax.span, type);
    made->case_ = &case_;
    TypeRef const owner = resolve(type);
    std::vector<Pattern*> elements(case_.fields.size(), nullptr);
    std::size_t next = 0;
    for (ast::Pattern const* element : syntax.elements) {
        if (element->kind == ast::PatternKind::rest) {
            break;
        }
        if (next >= elements.size()) {
            report(Diagnostic{Code::S5003, element->span,
                              fmt::format("case `{}` holds {}", case_.name,
                                          count_with_noun(case_.fields.size(), "value"))}
                       .at(case_.span, "declared here"));
            parts_.patterns.pattern(element, environment_.error_type(), mutable_bindings);
            continue;
        }
        elements[next] = parts_.patterns.pattern(
            element, parts_.members.field_type(owner, case_.fields[next]), mutable_bindings);
        ++next;
    }
    FieldOwner whole{fmt::format("case `{}`", case_.name), case_.span, owner, {}};
    for (Field const& field : case_.fields) {
        whole.fields.push_back(&field);
    }
    made->elements = field_patterns(syntax.fields, whole, std::move(elements), mutable_bindings);
    return made;
}

Pattern* CasePatterns::struct_pattern(ast::List<ast::FieldPattern> fields, TypeRef type, Span span,
                                      bool mutable_bindings)
{
    TypeRef const owner = resolve(type);
    if (!has_literals(owner)) {
        if (owner->kind != TypeKind::error) {
            parts_.patterns.report_mismatch(
                span, fmt::format("a struct pattern cannot match {}", show(type)));
        }
        bind_names(fields, mutable_bindings);
        return parts_.patterns.wildcard(span, environment_.error_type());
    }
    Struct& structure = *owner->structure;
    auto* made = pattern_node<StructPattern>(PatternKind::structure, span, type);
    FieldOwner whole{fmt::format("struct `{}`", structure.name), structure.span, owner, {}};
    for (Field const& field : structure.fields) {
        whole.fields.push_back(&field);
    }
    std::vector<Pattern*> elements(structure.fields.size(), nullptr);
    made->elements = field_patterns(fields, whole, std::move(elements), mutable_bindings);
    return made;
}

} // namespace janus::semantics
