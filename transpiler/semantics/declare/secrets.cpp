#include "semantics/declare/secrets.hpp"

#include "semantics/declare/columns.hpp"
#include "semantics/program/value_parts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace janus::semantics {

namespace {

bool read_secret_mark(Environment& environment, ast::List<ast::Annotation> annotations)
{
    ast::Annotation const* const mark = find_annotation(annotations, "secret");
    if (mark && !mark->arguments.empty()) {
        environment.report(
            Diagnostic{Code::S2001, mark->span, "`@secret` takes no arguments"}.suggest(
                "write `@secret`"));
    }
    return mark != nullptr;
}

template <class Fields>
void mark_secret_fields(Environment& environment, Fields& fields, ast::List<ast::Field> syntax)
{
    for (std::size_t at = 0; at < syntax.size(); ++at) {
        fields[at].is_secret = read_secret_mark(environment, syntax[at].annotations);
    }
}

void mark_secret_parameters(Environment& environment, std::vector<Local*> const& parameters,
                            ast::List<ast::Parameter> syntax)
{
    for (ast::Parameter const& written : syntax) {
        if (!read_secret_mark(environment, written.annotations)) {
            continue;
        }
        auto const found = std::ranges::find(parameters, written.name.text, &Local::name);
        if (found != parameters.end()) {
            (*found)->is_secret = true;
        } else {
            environment.report(
                Diagnostic{Code::P0010, written.span, "a whole message cannot be `@secret`"}
                    .suggest("write `@secret` before the fields of its cases"));
        }
    }
}

bool declares_one_name(ast::StateField const& variable)
{
    auto const* const let = ast::get_if<ast::Let>(variable.statement);
    auto const* const path = let ? ast::get_if<ast::PathPattern>(let->pattern) : nullptr;
    return !let || (path && !path->positional && !path->named);
}

void check_secret_variable(Environment& environment, ast::StateField const& variable)
{
    if (!read_secret_mark(environment, variable.annotations)) {
        return;
    }
    Span const mark = find_annotation(variable.annotations, "secret")->span;
    if (!declares_one_name(variable)) {
        environment.report(
            Diagnostic{Code::P0010, mark, "`@secret` cannot be used with a pattern"}.suggest(
                "declare the secret with a `let` of its own"));
    }
    if (auto const exposing = std::ranges::find_if(variable.annotations, exposes_field);
        exposing != variable.annotations.end()) {
        environment.report(
            Diagnostic{Code::P0010, mark,
                       fmt::format("a `@secret` field cannot have `@{}`", exposing->name.text)}
                .note("a column is readable in SQL and appears in the results of queries")
                .suggest("expose another field, such as a hash of the secret"));
    }
}

void read_secret_key(Environment& environment, Actor const& grain)
{
    auto const part = std::ranges::find_if(grain.parameters, holds_secret);
    if (!grain.grain || part == grain.parameters.end()) {
        return;
    }
    for (TypeRef const protocol : grain.protocols) {
        protocol->variants->reaches_secret_key = true;
    }
    if (!grain.columns.empty()) {
        environment.report(
            Diagnostic{Code::P0010, (*part)->span,
                       "a grain with a secret key cannot have `@index` or `@column`"}
                .at(grain.columns.front().span, "each row with this column also has the key")
                .suggest("use a hash of the secret as the key"));
    }
}

/// The key in a `GrainRef` includes the keys of the references among its parts, at any depth.
void mark_keys_with_secret_references(Declarations const& declarations)
{
    auto const refers_to_secret = [](Local const* parameter) {
        return any_part(parameter->type, [](TypeRef part) {
            return is_library_type(part, {"GrainRef"}) && reaches_secret_key(part->arguments[0]);
        });
    };
    for (bool has_marked = true; std::exchange(has_marked, false);) {
        for (auto const& declared : declarations.actors) {
            Actor const& grain = *declared.entity;
            if (!grain.grain || std::ranges::none_of(grain.parameters, refers_to_secret)) {
                continue;
            }
            for (TypeRef const protocol : grain.protocols) {
                has_marked |= !std::exchange(protocol->variants->reaches_secret_key, true);
            }
        }
    }
}

} // namespace

void read_secrets(Environment& environment, Declarations const& declarations)
{
    for (auto const& declared : declarations.structs) {
        mark_secret_fields(environment, declared.entity->fields, declared.syntax->fields);
    }
    for (auto const& declared : declarations.variants) {
        // A duplicate case appears in the syntax but not in the entity, so it is skipped by name.
        auto syntax = declared.syntax->variants.begin();
        for (Case& case_ : declared.entity->cases) {
            while (syntax->name.text != case_.name) {
                ++syntax;
            }
            mark_secret_fields(environment, case_.fields, syntax->fields);
        }
    }
    for (auto const& declared : declarations.actors) {
        mark_secret_parameters(environment, declared.entity->parameters,
                               declared.syntax->parameters);
        read_secret_key(environment, *declared.entity);
        for (ast::ActorMember const& member : declared.syntax->members) {
            if (member.state) {
                check_secret_variable(environment, *member.state);
            }
        }
    }
    mark_keys_with_secret_references(declarations);
    for (auto const& declared : declarations.supervisors) {
        mark_secret_parameters(environment, declared.entity->parameters,
                               declared.syntax->parameters);
    }
}

} // namespace janus::semantics
