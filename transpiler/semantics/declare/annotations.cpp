// Looks up the annotations of a declaration.
#include "semantics/declare/declarations.hpp"

namespace janus::semantics {

ast::Annotation const* find_annotation(ast::List<ast::Annotation> annotations,
                                       std::string_view name)
{
    for (ast::Annotation const& annotation : annotations) {
        if (annotation.name.text == name) {
            return &annotation;
        }
    }
    return nullptr;
}

std::string_view annotation_text(ast::Annotation const* annotation)
{
    if (!annotation || annotation->arguments.empty()) {
        return {};
    }
    auto const* text = ast::get_if<ast::StringLiteral>(annotation->arguments[0].value);
    return text ? text->value : std::string_view{};
}

} // namespace janus::semantics
