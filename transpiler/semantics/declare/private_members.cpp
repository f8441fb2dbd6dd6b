#include "semantics/declare/private_members.hpp"

#include <algorithm>

namespace janus::semantics {

static void read_private_methods(std::vector<Function*> const& methods,
                                 ast::List<ast::Function*> syntax)
{
    if (std::ranges::any_of(syntax, &ast::Function::visible)) {
        for (std::size_t at = 0; at < std::min(methods.size(), syntax.size()); ++at) {
            methods[at]->is_private = !syntax[at]->visible;
        }
    }
}

static void refuse_pub(Environment& environment, ast::List<ast::Field> fields,
                       std::string const& message, std::string const& help)
{
    if (auto const marked = std::ranges::find_if(fields, &ast::Field::visible);
        marked != fields.end()) {
        environment.report(Diagnostic{Code::P0010, marked->span, message}.suggest(help));
    }
}

void read_private_members(Environment& environment, Declarations const& declarations)
{
    for (auto const& declared : declarations.structs) {
        ast::List<ast::Field> const fields = declared.syntax->fields;
        bool const is_opaque = find_annotation(declared.syntax->annotations, "opaque") != nullptr;
        if (is_opaque) {
            refuse_pub(environment, fields, "an `@opaque` struct cannot have a `pub` field",
                       "remove `@opaque`; the fields without `pub` stay private");
        }
        if (is_opaque || std::ranges::any_of(fields, &ast::Field::visible)) {
            for (std::size_t at = 0; at < fields.size(); ++at) {
                declared.entity->fields[at].is_private = !fields[at].visible;
            }
        }
        read_private_methods(declared.entity->methods, declared.syntax->methods);
    }
    for (auto const& declared : declarations.impls) {
        if (!declared.syntax->trait) {
            read_private_methods(declared.entity->methods, declared.syntax->methods);
        }
    }
    for (auto const& declared : declarations.variants) {
        for (ast::Variant const& variant : declared.syntax->variants) {
            refuse_pub(environment, variant.fields, "the fields of a variant are always public",
                       "remove `pub`, or put a struct with private fields into the variant");
        }
    }
}

} // namespace janus::semantics
