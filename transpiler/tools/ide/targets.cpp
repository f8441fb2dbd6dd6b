#include "ide/targets.hpp"

#include "ide/library_manual.hpp"
#include "semantics/passes/index_builder.hpp"

namespace janus::ide {

using namespace semantics;

namespace {

std::string_view declared_name(Target const& target)
{
    return std::visit(
        [](auto const* declared) {
            if constexpr (requires { declared->name; }) {
                return declared->name;
            } else {
                return std::string_view{};
            }
        },
        target);
}

std::string_view without_indentation(std::string_view line)
{
    return line.substr(std::min(line.find_first_not_of(" \t"), line.size()));
}

/// Returns the text of a line comment with this marker, or nothing for any other line.
std::optional<std::string> comment_text(std::string_view line, std::string_view marker)
{
    line = without_indentation(line);
    if (!line.starts_with(marker) || line.starts_with("////")) {
        return std::nullopt;
    }
    line.remove_prefix(marker.size());
    return std::string(line.substr(line.starts_with(' ') ? 1 : 0)) + '\n';
}

/// Returns whether the text opens a bracket that it does not close, as `message M { ` does.
bool leaves_bracket_open(std::string_view text)
{
    return std::ranges::count(text, '{') + std::ranges::count(text, '(') >
           std::ranges::count(text, '}') + std::ranges::count(text, ')');
}

std::string comments_above(Location const& name)
{
    source::Position const position = name.file->position(name.span.begin);
    if (leaves_bracket_open(name.file->line_text(position.line).substr(0, position.column - 1))) {
        return {}; // The comments belong to the enclosing declaration.
    }
    std::string text;
    for (std::uint32_t number = position.line - 1; number > 0; --number) {
        std::string_view const line = without_indentation(name.file->line_text(number));
        bool const is_only_annotation =
            line.starts_with('@') && (line.ends_with(')') || line.find(' ') == line.npos);
        if (std::optional<std::string> const comment = comment_text(line, "///")) {
            text.insert(0, *comment);
        } else if (!is_only_annotation || !text.empty()) {
            break;
        }
    }
    return text;
}

Kind kind_of_local(Local const& local)
{
    if (local.function) {
        return Kind::function;
    }
    switch (local.kind) {
    case LocalKind::state:
        return Kind::field;
    case LocalKind::parameter:
    case LocalKind::actor_parameter:
        return Kind::parameter;
    case LocalKind::variable:
        break;
    }
    return local.mutable_ ? Kind::variable : Kind::constant;
}

} // namespace

std::string name_of(Target const& target)
{
    if (auto const* const scope = target_as<ModuleScope>(target)) {
        return module_name(*scope);
    }
    TypeRef const type = target_as<Type>(target);
    return type ? to_string(type) : std::string(declared_name(target));
}

Kind kind_of(Target const& target, TypeRef owner)
{
    if (auto const* const local = target_as<Local>(target)) {
        return kind_of_local(*local);
    }
    if (auto const* const function = target_as<Function>(target)) {
        bool const is_member = function->owner || function->kind == FunctionKind::actor_method;
        return is_member ? Kind::method : Kind::function;
    }
    if (auto const* const global = target_as<Global>(target)) {
        return global->mutable_ ? Kind::variable : Kind::constant;
    }
    if (target_as<Case>(target)) {
        bool const is_message =
            owner && owner->variants && owner->variants->kind == VariantsKind::message;
        return is_message ? Kind::message_case : Kind::case_;
    }
    if (TypeRef const type = target_as<Type>(target)) {
        return type->kind == TypeKind::parameter ? Kind::type_parameter : Kind::type;
    }
    return target_as<Struct>(target)                                   ? Kind::structure
           : target_as<Variants>(target)                               ? Kind::variants
           : target_as<Trait>(target)                                  ? Kind::trait
           : target_as<Actor>(target) || target_as<Supervisor>(target) ? Kind::actor
           : target_as<Field>(target)                                  ? Kind::field
           : target_as<ModuleScope>(target)                            ? Kind::module
                                                                       : Kind::type;
}

std::optional<Location> declaration_of(driver::Workspace& program, Target const& target)
{
    if (std::optional<Span> span = program.definition(target)) {
        // The field of a query's row has only the start of the grain's field that declares it.
        if (auto const* const field = target_as<Field>(target); field && span->empty()) {
            span->end += static_cast<std::uint32_t>(field->name.size());
        }
        return Location{&program.sources()[span->file], *span, false};
    }
    std::optional<Span> const span = declared_at(*program.environment(), target);
    for (source::SourceFile const& part : program.environment()->program.prelude_sources) {
        if (span && span->file == part.id()) {
            return Location{&part, *span, true};
        }
    }
    return std::nullopt;
}

std::string documentation_of(driver::Workspace& program, Target const& target)
{
    std::optional<Location> const name = declaration_of(program, target);
    if (!name) {
        return {};
    }
    if (name->is_in_prelude) {
        return library_documentation(*name->file, name->span);
    }
    std::string text;
    if (auto const* const scope = target_as<ModuleScope>(target); scope && !scope->parent) {
        for (std::uint32_t line = 1; line <= name->file->line_count(); ++line) {
            text += comment_text(name->file->line_text(line), "//!").value_or("");
        }
    } else {
        text = comments_above(*name);
    }
    return text.substr(0, text.find_last_not_of('\n') + 1);
}

} // namespace janus::ide
