#include "semantics/declare/c_marks.hpp"

#include <fmt/format.h>

namespace janus::semantics {

namespace {

template <class Node> Node const* argument_as(ast::Argument const& argument)
{
    return argument.value && !argument.name ? ast::get_if<Node>(argument.value) : nullptr;
}

/// Reads the arguments into `marks`. If they are invalid, returns how the annotation is written.
std::string_view read_c_arguments(ast::Annotation const& annotation, CMarks& marks)
{
    std::string_view const name = annotation.name.text;
    auto const& arguments = annotation.arguments;
    if (name == "free") {
        auto const* const text =
            arguments.size() == 1 ? argument_as<ast::StringLiteral>(arguments[0]) : nullptr;
        marks.free = text ? text->value : "";
        return is_c_identifier(marks.free) ? "" : "the name of a C function: `@free(\"free\")`";
    }
    if (name == "length") {
        for (ast::Argument const& argument : arguments) {
            if (auto const* const number = argument_as<ast::IntLiteral>(argument)) {
                marks.length = number->low;
            } else if (auto const* const named = argument_as<ast::NameExpr>(argument)) {
                marks.length_name = named->name.text;
            }
        }
        bool const is_valid = arguments.size() == 1 && (marks.length || !marks.length_name.empty());
        return is_valid ? "" : "a number or a name: `@length(32)`";
    }
    if (name == "length_of") {
        for (ast::Argument const& argument : arguments) {
            if (auto const* const named = argument_as<ast::NameExpr>(argument)) {
                marks.length_of.push_back(named->name.text);
            }
        }
        bool const is_valid = !arguments.empty() && marks.length_of.size() == arguments.size();
        return is_valid ? "" : "the names of parameters: `@length_of(data)`";
    }
    return arguments.empty() ? "" : "no arguments";
}

} // namespace

CMarks read_c_marks(Environment& environment, ast::List<ast::Annotation> annotations)
{
    using Use = CMarks::Use;
    static std::map<std::string_view, Use> const known{
        {"borrowed", Use::used},    {"consumed", Use::consumed},       {"free", Use::used},
        {"independent", Use::used}, {"invalidates", Use::invalidates}, {"kept", Use::kept},
        {"length", Use::used},      {"length_of", Use::used}};
    CMarks marks;
    for (ast::Annotation const& annotation : annotations) {
        std::string_view const name = annotation.name.text;
        auto const found = known.find(name);
        if (found == known.end()) {
            continue;
        }
        bool const is_use = found->second != Use::used;
        bool const is_new = marks.written.emplace(name, annotation.span).second;
        if (!is_new || (is_use && marks.use != Use::used) ||
            (marks.has("borrowed") && marks.has("free"))) {
            environment.report(Code::P0010, annotation.span,
                               fmt::format("`@{}` contradicts an annotation before it", name));
        } else if (auto const usage = read_c_arguments(annotation, marks); !usage.empty()) {
            environment.report(Code::P0010, annotation.span,
                               fmt::format("`@{}` takes {}", name, usage));
        }
        marks.use = is_use ? found->second : marks.use;
    }
    return marks;
}

std::shared_ptr<ForeignFunction> read_foreign_function(Environment& environment,
                                                       ast::Extern const& syntax)
{
    ForeignFunction made;
    made.result = read_c_marks(environment, syntax.annotations);
    for (ast::Parameter const& parameter : syntax.function->parameters) {
        made.parameters.push_back(read_c_marks(environment, parameter.annotations));
    }
    return std::make_shared<ForeignFunction>(std::move(made));
}

} // namespace janus::semantics
