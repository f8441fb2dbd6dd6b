#include "semantics/declare/annotation_places.hpp"

#include "semantics/declare/actor_annotations.hpp"
#include "semantics/declare/declarations.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace janus::semantics {

namespace {

using Names = std::vector<std::string_view>;

/// Returns whether a declaration inside a function becomes a closure, which cannot have steps.
bool is_closure(ast::Decl const& syntax)
{
    auto const* const function = ast::get_if<ast::Function>(&syntax);
    return function && function->generics.empty() && function->owner.empty();
}

class AnnotationPlaces {
public:
    explicit AnnotationPlaces(Environment& environment) : environment_(environment) {}

    void items(ast::List<ast::Item> items)
    {
        for (ast::Item const& item : items) {
            if (item.kind == ast::ItemKind::statement) {
                check(item.statement->annotations, {});
                if (auto const* nested = ast::get_if<ast::DeclStmt>(item.statement)) {
                    declaration(*nested->declaration);
                }
            }
        }
    }

    void nested(ast::Decl const& syntax)
    {
        if (ast::Annotation const* const mark = find_annotation(syntax.annotations, "settings")) {
            environment_.report(
                Diagnostic{Code::P0010, mark->span, "`@settings` is not allowed inside a function"}
                    .suggest("move the struct out of the function"));
        } else if (is_closure(syntax)) {
            parameters(ast::as<ast::Function>(syntax).parameters, {});
            check(syntax.annotations, {"requires", "reductions"}, {"simulable"});
        } else {
            declaration(syntax);
        }
    }

private:
    /// Accepts the annotations in `known`. Those in `later` are reported as not implemented yet.
    void check(ast::List<ast::Annotation> annotations, Names const& known, Names const& later = {})
    {
        auto const in = [](Names const& names, std::string_view name) {
            return std::find(names.begin(), names.end(), name) != names.end();
        };
        for (ast::Annotation const& annotation : annotations) {
            std::string_view const name = annotation.name.text;
            // A pragma, `{.name.}`, is a hint for other compilers, so an unknown one is ignored.
            bool const advice = annotation.name.span.begin > annotation.span.begin + 1;
            if (in(later, name)) {
                environment_.unsupported(annotation.span,
                                         fmt::format("`@{}` in this position", name),
                                         "write it in front of the `extern func` that is called");
            } else if (!advice && !in(known, name)) {
                Names all = known;
                all.insert(all.end(), later.begin(), later.end());
                unknown_annotation(environment_, annotation, all);
            }
        }
    }

    void parameters(ast::List<ast::Parameter> all, Names const& known)
    {
        for (ast::Parameter const& parameter : all) {
            check(parameter.annotations, known);
        }
    }

    void function(ast::Function const& syntax)
    {
        parameters(syntax.parameters, {"was"});
        check(syntax.annotations, {"requires", "reductions", "was"}, {"simulable"});
    }

    void functions(ast::List<ast::Function*> all)
    {
        for (ast::Function const* one : all) {
            function(*one);
        }
    }

    void fields(ast::List<ast::Field> all)
    {
        for (ast::Field const& field : all) {
            // `@json` on a positional field gets a message of its own later.
            check(field.annotations,
                  field.name ? Names{"json", "secret", "tag", "was"} : Names{"json", "secret"});
        }
    }

    void actor(ast::Actor const& syntax)
    {
        parameters(syntax.parameters, {"secret"});
        for (ast::ActorMember const& member : syntax.members) {
            if (member.function) {
                function(*member.function);
            }
            if (member.hook) {
                check(member.hook->annotations, {"reductions"});
                parameters(member.hook->parameters, {});
            }
        }
    }

    void extern_(ast::Extern const& syntax)
    {
        if (syntax.extern_kind == ast::ExternKind::type) {
            bool const is_value = find_annotation(syntax.annotations, "serializable") != nullptr;
            return check(syntax.annotations, is_value ? Names{"serializable"}
                                                      : Names{"borrowed", "free", "serializable"});
        }
        Names known{"blocking", "requires", "simulable"};
        if (syntax.function) {
            known.insert(known.end(), {"borrowed", "free", "independent", "length"});
            parameters(syntax.function->parameters, {"borrowed", "consumed", "free", "independent",
                                                     "invalidates", "kept", "length", "length_of"});
        }
        // A `janus::Task` comes only from a C++ function, and cannot run on the blocking pool.
        if (syntax.function && syntax.has_cpp_name &&
            !find_annotation(syntax.annotations, "blocking")) {
            known.push_back("waits");
        }
        check(syntax.annotations, known);
    }

    void declaration(ast::Decl const& syntax)
    {
        switch (syntax.kind) {
        case ast::DeclKind::actor:
            return actor(ast::as<ast::Actor>(syntax));
        case ast::DeclKind::function:
            return function(ast::as<ast::Function>(syntax));
        case ast::DeclKind::extern_:
            return extern_(ast::as<ast::Extern>(syntax));
        case ast::DeclKind::namespace_:
            check(syntax.annotations, {});
            return items(ast::as<ast::Namespace>(syntax).items);
        case ast::DeclKind::structure:
            fields(ast::as<ast::Struct>(syntax).fields);
            functions(ast::as<ast::Struct>(syntax).methods);
            return check(syntax.annotations, {"opaque", "settings"});
        case ast::DeclKind::test:
            return check(syntax.annotations, {"settings"});
        case ast::DeclKind::variants:
            for (ast::Variant const& variant : ast::as<ast::Variants>(syntax).variants) {
                check(variant.annotations, {"json", "tag", "was"});
                fields(variant.fields);
            }
            if (ast::as<ast::Variants>(syntax).variants_kind == ast::VariantsKind::message) {
                return check(syntax.annotations, {"json", "name", "was"});
            }
            if (ast::as<ast::Variants>(syntax).variants_kind == ast::VariantsKind::error) {
                return check(syntax.annotations, {"json", "name"});
            }
            return check(syntax.annotations, {"json"});
        case ast::DeclKind::trait:
            functions(ast::as<ast::Trait>(syntax).methods);
            break;
        case ast::DeclKind::impl:
            functions(ast::as<ast::Impl>(syntax).methods);
            break;
        case ast::DeclKind::supervisor:
            parameters(ast::as<ast::Supervisor>(syntax).parameters, {"secret"});
            for (ast::SupervisorMember const& member : ast::as<ast::Supervisor>(syntax).members) {
                if (member.function) {
                    function(*member.function);
                }
            }
            break;
        default:
            break;
        }
        check(syntax.annotations, {});
    }

    Environment& environment_;
};

} // namespace

void check_annotation_places(Environment& environment, ast::Module const& module)
{
    AnnotationPlaces{environment}.items(module.items);
}

void check_nested_annotation_places(Environment& environment, ast::Decl const& declaration)
{
    AnnotationPlaces{environment}.nested(declaration);
}

} // namespace janus::semantics
