#include "semantics/declare/json_names.hpp"

#include "semantics/declare/declarations.hpp"

#include <fmt/format.h>
#include <map>

namespace janus::semantics {

namespace {

std::string_view read_json_name(Environment& environment, ast::List<ast::Annotation> annotations)
{
    std::string_view name;
    for (ast::Annotation const& annotation : annotations) {
        if (annotation.name.text != "json") {
            continue;
        }
        std::string_view const text = annotation_text(&annotation);
        if (annotation.arguments.size() != 1 || text.empty() || text.find('\0') != text.npos) {
            environment.report(
                Diagnostic{Code::S2001, annotation.span, "`@json` needs one name"}.suggest(
                    "write `@json(\"otherName\")`"));
        } else if (!name.empty()) {
            environment.report(Code::S2001, annotation.span, "this already has a name in JSON");
        } else {
            name = text;
        }
    }
    return name;
}

/// `parts` are the fields or the cases that `syntax` declares.
template <class Parts, class Syntax>
void read_json_names_of(Environment& environment, Parts& parts, Syntax syntax)
{
    std::map<std::string_view, std::size_t> taken;
    for (std::size_t at = 0; at < parts.size(); ++at) {
        auto& part = parts[at];
        part.json_name = read_json_name(environment, syntax[at].annotations);
        std::string_view const name = part.json_name.empty() ? part.name : part.json_name;
        auto const& first = parts[taken.emplace(name, at).first->second];
        if (first.name != part.name) {
            environment.report(
                Diagnostic{Code::S0008, part.span,
                           fmt::format("`{}` and `{}` are both called \"{}\" in JSON", first.name,
                                       part.name, name)}
                    .at(first.span, fmt::format("`{}` declared here", first.name)));
        }
    }
}

/// Reports a case whose fields cannot share an object with the tag.
void check_tagged_case(Environment& environment, Case const& one, std::string_view tag)
{
    auto const check = [&](auto const& fields) {
        for (Field const& field : fields) {
            if ((field.json_name.empty() ? field.name : field.json_name) == tag) {
                environment.report(
                    Diagnostic{
                        Code::S0008, one.span,
                        fmt::format("the tag and a field of `{}` are both called \"{}\" in JSON",
                                    one.name, tag)}
                        .at(field.span, "the field is declared here")
                        .suggest("remove the field, or rename it with `@json(\"otherName\")`"));
            }
        }
    };
    if (!one.tuple || one.fields.empty()) {
        return check(one.fields);
    }
    TypeRef const payload = one.fields[0].type;
    if (one.fields.size() == 1 && payload->structure && !payload->structure->builtin) {
        check(payload->structure->fields);
    } else if (payload->kind != TypeKind::error) {
        environment.report(
            Diagnostic{
                Code::S2030, one.span,
                fmt::format("the payload of `{}` has no names to write beside the tag", one.name)}
                .suggest(fmt::format(
                    "name its fields, as in `{} {{ value: {} }}`, or give it one struct", one.name,
                    to_string(payload))));
    }
}

void read_json_tag(Environment& environment, Variants& variants, ast::Annotation const& annotation)
{
    bool const is_named =
        annotation.arguments.size() == 1 && annotation.arguments[0].name.text == "tag";
    auto const* const tag =
        is_named ? ast::get_if<ast::StringLiteral>(annotation.arguments[0].value) : nullptr;
    if (!tag || tag->value.empty() || tag->value.find('\0') != tag->value.npos ||
        !variants.json_tag.empty()) {
        return environment.report(
            Diagnostic{Code::S2001, annotation.span, "`@json` on a type needs one tag"}.suggest(
                "write `@json(tag: \"type\")`"));
    }
    if (variants.kind == VariantsKind::flags) {
        return environment.report(
            Code::S2030, annotation.span,
            "flags cannot have a tag, because a value may have several names");
    }
    variants.json_tag = tag->value;
    for (Case const& one : variants.cases) {
        check_tagged_case(environment, one, variants.json_tag);
    }
}

} // namespace

void read_json_names(Environment& environment, Struct& structure, ast::Struct const& syntax)
{
    read_json_names_of(environment, structure.fields, syntax.fields);
}

void read_json_names(Environment& environment, Variants& variants, ast::Variants const& syntax)
{
    read_json_names_of(environment, variants.cases, syntax.variants);
    for (std::size_t at = 0; at < variants.cases.size(); ++at) {
        Case& one = variants.cases[at];
        read_json_names_of(environment, one.fields, syntax.variants[at].fields);
        for (Field const& field : one.fields) {
            if (one.tuple && !field.json_name.empty()) {
                environment.report(Code::S2001, field.span,
                                   "`@json` cannot be used on a positional field");
            }
        }
    }
    for (ast::Annotation const& annotation : syntax.annotations) {
        if (annotation.name.text == "json") {
            read_json_tag(environment, variants, annotation);
        }
    }
}

} // namespace janus::semantics
