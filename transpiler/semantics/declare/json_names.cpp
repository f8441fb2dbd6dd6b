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
}

} // namespace janus::semantics
