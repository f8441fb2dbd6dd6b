#include "semantics/check/actors/actor_state.hpp"

#include "semantics/declare/actor_annotations.hpp"
#include "semantics/declare/actor_signature.hpp"
#include "semantics/declare/declarations.hpp"
#include "semantics/declare/name_annotations.hpp"
#include "semantics/program/sendable.hpp"
#include "semantics/program/text/schema.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace janus::semantics {

/// Decides whether and under which name the field is stored. A `var` of a grain is stored unless a
/// memory tag or an annotation makes it transient.
void ActorState::storage_of(Field& field, ast::StateField const& syntax, MemoryTag written)
{
    FieldAnnotations const from_annotations =
        read_field_annotations(environment_, syntax.annotations, written);
    field.tag = from_annotations.tag;
    if (field.tag == MemoryTag::none && !from_annotations.persists) {
        field.tag = actor_.options.memory;
    }
    // A default for all fields is not meant for the constants among them.
    bool const is_ignored = field.mutable_ ? !actor_.grain : from_annotations.tag == field.tag;
    if (field.tag == MemoryTag::session_replicated && is_ignored) {
        environment_.report(
            Diagnostic{Code::W0027, field.span,
                       fmt::format("`{}` is not replicated, because {}", field.name,
                                   actor_.grain ? "a `let` is computed again at each activation"
                                                : "an actor ends with its node")}
                .suggest(actor_.grain
                             ? std::string("declare it with `var`")
                             : fmt::format("declare `grain {}`, or remove the tag", actor_.name)));
    }
    field.transient = field.tag != MemoryTag::none || !field.mutable_;
    field.stored_as = read_stored_name(environment_, syntax.annotations);
    field.is_secret = find_annotation(syntax.annotations, "secret") != nullptr;
}

/// Returns whether the type contains an error type. That error has already been reported.
static bool is_unknown(TypeRef type)
{
    return type->kind == TypeKind::error ||
           std::any_of(type->arguments.begin(), type->arguments.end(), is_unknown);
}

/// Returns why a member of an error set `A | B` in a valid type cannot be stored, or null. It reads
/// the syntax, because the type of such a set is just `Error`.
static std::optional<std::string> why_error_set_is_not_storable(Environment& environment,
                                                                TypeContext const& context,
                                                                ast::Type const& written,
                                                                bool is_member = false)
{
    std::vector<ast::Type const*> parts;
    if (auto const* const named = ast::get_if<ast::NamedType>(&written)) {
        Symbol const symbol = TypeReader{environment, context}.find_path(named->path);
        std::optional<std::string> reason;
        if (symbol.alias && symbol.alias->syntax && symbol.alias->generics.empty()) {
            reason = why_error_set_is_not_storable(environment, {symbol.alias->scope, {}},
                                                   *symbol.alias->syntax->type, is_member);
        } else if (is_member) {
            TypeRef const member = TypeReader{environment, context}.read(named);
            reason = is_error_type(member) ? why_not_storable(member) : std::nullopt;
        }
        if (reason) {
            return reason;
        }
        parts.assign(named->arguments.begin(), named->arguments.end());
    } else if (auto const* const result = ast::get_if<ast::ResultType>(&written)) {
        parts = {result->left, result->right};
    } else if (auto const* const array = ast::get_if<ast::ArrayType>(&written)) {
        parts.push_back(array->element);
    } else if (written.kind == ast::TypeKind::optional || written.kind == ast::TypeKind::list) {
        parts.push_back(static_cast<ast::WrappedType const&>(written).inner);
    } else if (written.kind == ast::TypeKind::tuple || written.kind == ast::TypeKind::one_of) {
        auto const& many = static_cast<ast::ManyType const&>(written);
        parts.assign(many.parts.begin(), many.parts.end());
    }
    bool const is_set = written.kind == ast::TypeKind::one_of;
    for (ast::Type const* const part : parts) {
        if (auto reason = part ? why_error_set_is_not_storable(environment, context, *part, is_set)
                               : std::nullopt) {
            return reason;
        }
    }
    return std::nullopt;
}

void ActorState::state(ast::StateField const& syntax)
{
    auto const* var = ast::get_if<ast::Var>(syntax.statement);
    auto const* let = ast::get_if<ast::Let>(syntax.statement);
    auto const* path = let ? ast::get_if<ast::PathPattern>(let->pattern) : nullptr;
    if (let && let->otherwise) {
        environment_.report(
            Diagnostic{Code::P0010, let->otherwise->span, "a field cannot have an `else`"}.suggest(
                "match the value in a hook, and store the parts in `var` fields"));
    }
    if (!var && (!path || path->path.size() != 1 || path->positional || path->named)) {
        return state_parts(*let);
    }
    ast::Name const name = var ? var->name : path->path[0];
    ast::Type const* written = var ? var->type : let->type;
    ast::Expr const* value = var ? var->value : let->value;
    MemoryTag tag = MemoryTag::none;
    TypeContext const context{&scope_, actor_.generics, nullptr};
    TypeRef type = written ? TypeReader{environment_, context}.read_tagged(written, tag) : nullptr;
    Field field{name.text, name.span, type};
    if (value) {
        BodyChecker body{environment_, scope_, actor_};
        field.initial = type ? body.check_as(value, type) : body.check(value);
        body.finish();
        type = type ? type : field.initial->type;
        type = is_unknown(type) ? environment_.error_type() : type;
    } else if (!type) {
        environment_.report(Code::S2002, name.span,
                            fmt::format("`{}` needs a type or a value", name.text));
        type = environment_.error_type();
    }
    field.type = type;
    field.mutable_ = var != nullptr;
    storage_of(field, syntax, tag);
    bool const is_encoded = !field.transient || is_session_field(field);
    if (actor_.grain && is_encoded && written && !is_unknown(type)) {
        if (auto const reason = why_error_set_is_not_storable(environment_, context, *written)) {
            environment_.report(
                Diagnostic{Code::S3002, name.span,
                           fmt::format("`{}` may hold an error that cannot be stored", name.text)}
                    .note(*reason)
                    .suggest("write `@transient` before the field to leave it out"));
        }
    }
    for (Local const* earlier : actor_.state_locals) {
        if (earlier->name == name.text) {
            environment_.report(
                Diagnostic{Code::S0008, name.span, fmt::format("`{}` is declared twice", name.text)}
                    .at(earlier->span, "first declared here"));
        }
    }
    add_state(environment_, actor_, field)->constant = let && let->constant;
}

/// Checks `let (a, b) = pair`, which becomes a hidden field for the whole value and one field for
/// each name.
void ActorState::state_parts(ast::Let const& syntax)
{
    BodyChecker body{environment_, scope_, actor_};
    TypeContext const context{&scope_, actor_.generics, nullptr};
    TypeRef const written =
        syntax.type ? TypeReader{environment_, context}.read(syntax.type) : nullptr;
    Expr* value = written ? body.check_as(syntax.value, written) : body.check(syntax.value);
    Pattern* pattern = body.declaration(syntax.pattern, written ? written : value->type);
    body.finish();
    Field whole{environment_.keep("parts_" + std::to_string(actor_.state.size())),
                syntax.pattern->span, written ? written : value->type, value, false};
    whole.transient = true;
    auto* all = environment_.make<LocalRef>();
    all->kind = ExprKind::local;
    all->span = syntax.pattern->span;
    all->type = whole.type;
    all->local = add_state(environment_, actor_, whole);
    add_state_parts(environment_, actor_, *pattern, all);
}

void ActorState::check_names()
{
    std::vector<StoredName> stored;
    std::vector<StoredName> session;
    for (Field const& field : actor_.state) {
        if (actor_.grain && !field.transient) {
            stored.push_back({field.name, field.stored_as, field.span});
        } else if (actor_.grain && is_session_field(field)) {
            session.push_back({field.name, field.stored_as, field.span});
        }
    }
    check_stored_names(environment_, stored);
    check_stored_names(environment_, session);
}

} // namespace janus::semantics
