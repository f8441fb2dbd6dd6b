#include "ide/targets.hpp"

#include <algorithm>
#include <array>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "ide/library_manual.hpp"
#include "semantics/passes/index_builder.hpp"
#include "source/source_file.hpp"

namespace janus::ide {

using namespace semantics;

// -- Declarations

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
        return Location{&program.sources()[span->file], *span};
    }
    std::optional<Span> const span = declared_at(*program.environment(), target);
    for (source::SourceFile const& part : program.environment()->program.prelude_sources) {
        if (span && span->file == part.id()) {
            return Location{&part, *span, /*is_in_prelude=*/true};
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

// -- Signatures

namespace {

/// Writes the signature of a declaration, with an overload for each kind of target.
class SignatureWriter {
public:
    SignatureWriter(driver::Workspace& program, TypeRef owner) : program_(program), owner_(owner)
    {
        if (owner && owner->structure) {
            bind(owner->structure->generics);
        } else if (owner && owner->variants) {
            bind(owner->variants->generics);
        }
    }

    Signature operator()(Local const* local) const
    {
        if (local->function) {
            Signature nested = (*this)(local->function);
            nested.before = fmt::format("func {}(", local->name);
            return nested;
        }
        bool const is_parameter = kind_of(local) == Kind::parameter;
        return line((is_parameter ? "" : local->mutable_ ? "var " : "let ") + parameter(*local));
    }

    Signature operator()(Function const* function) const
    {
        Signature made{fmt::format("{}func {}{}(", function->async ? "async " : "", function->name,
                                   generics(function->generics)),
                       {},
                       ")"};
        for (Local const* const local : function->parameters) {
            made.parameters.push_back(parameter(*local) +
                                      default_value(*function, made.parameters.size()));
        }
        if (function->result && function->result->kind != TypeKind::void_) {
            made.after += " -> " + shown(function->result);
        }
        return made;
    }

    Signature operator()(Global const* global) const
    {
        return line(fmt::format("{} {}: {}", global->mutable_ ? "var" : "let", global->name,
                                shown(global->type)));
    }

    Signature operator()(Struct const* type) const
    {
        return with_fields(fmt::format("struct {}{}", type->name, generics(type->generics)),
                           type->fields, /*is_tuple=*/false);
    }

    Signature operator()(Variants const* type) const
    {
        constexpr std::array words{"enum", "flags", "message", "error"};
        Signature made{fmt::format("{} {}{} {{ ", words[static_cast<std::size_t>(type->kind)],
                                   type->name, generics(type->generics)),
                       {},
                       " }"};
        for (Case const& case_ : type->cases) {
            made.parameters.push_back(
                with_fields(std::string(case_.name), case_.fields, case_.tuple).text());
        }
        return made;
    }

    Signature operator()(Case const* case_) const
    {
        std::string const qualifier =
            owner_ && owner_->variants ? fmt::format("{}.", owner_->variants->name) : "";
        return with_fields(qualifier + std::string(case_->name), case_->fields, case_->tuple);
    }

    Signature operator()(Actor const* actor) const
    {
        Signature made = with_parameters(fmt::format("{} {}{}", actor->grain ? "grain" : "actor",
                                                     actor->name, generics(actor->generics)),
                                         actor->parameters);
        for (TypeRef const protocol : actor->protocols) {
            made.after += protocol == actor->protocols.front() ? " implements " : ", ";
            made.after += shown(protocol);
        }
        return made;
    }

    Signature operator()(Supervisor const* supervisor) const
    {
        return with_parameters(fmt::format("supervisor {}", supervisor->name),
                               supervisor->parameters);
    }

    Signature operator()(AliasEntity const* alias) const
    {
        bool const is_unique = alias->resolved && alias->resolved->kind == TypeKind::unique &&
                               alias->resolved->name == alias->name;
        return line(fmt::format(
            "type {}{} = {}{}", alias->name, generics(alias->generics), is_unique ? "unique " : "",
            shown(is_unique ? alias->resolved->arguments[0] : alias->resolved)));
    }

    Signature operator()(Trait const* trait) const
    {
        return line(fmt::format("trait {}{}", trait->name, generics(trait->generics)));
    }

    Signature operator()(ExternType const* type) const
    {
        return line(fmt::format("extern type {} = \"{}\"", type->name, type->cpp_name));
    }

    Signature operator()(Field const* field) const
    {
        return line(fmt::format("{}: {}", field->name, shown(field->type)));
    }

    Signature operator()(ModuleScope const* scope) const
    {
        return line((scope->parent ? "namespace in " : "module ") + module_name(*scope));
    }

    Signature operator()(TypeRef type) const { return line(to_string(type)); }

private:
    static Signature line(std::string text) { return {std::move(text), {}, {}}; }

    void bind(std::vector<TypeParameter> const& parameters)
    {
        for (std::size_t at = 0; at < std::min(parameters.size(), owner_->arguments.size()); ++at) {
            arguments_[parameters[at].type->number] = owner_->arguments[at];
        }
    }

    std::string shown(TypeRef type) const
    {
        return type ? to_string(substitute(program_.environment()->types, type, arguments_)) : "_";
    }

    std::string generics(std::vector<TypeParameter> const& parameters) const
    {
        std::vector<std::string_view> names;
        for (TypeParameter const& one : parameters) {
            if (one.type && !one.type->flag && !arguments_.contains(one.type->number)) {
                names.push_back(one.name);
            }
        }
        return names.empty() ? "" : fmt::format("[{}]", fmt::join(names, ", "));
    }

    std::string parameter(Local const& local) const
    {
        if (local.self) {
            return "self";
        }
        return fmt::format("{}: {}{}", local.name, local.reference ? "&mut " : "",
                           shown(local.type));
    }

    /// Returns the default value of a parameter as it is written, with its `=`.
    std::string default_value(Function const& function, std::size_t position) const
    {
        auto const& known = program_.environment()->function_syntax;
        auto const found = known.find(&function);
        ast::Function const* const syntax = found == known.end() ? nullptr : found->second.syntax;
        if (!syntax || syntax->parameters.size() != function.parameters.size() ||
            !syntax->parameters[position].value) {
            return {};
        }
        Span const value = syntax->parameters[position].value->span;
        std::optional<Location> const name = declaration_of(program_, &function);
        return name ? fmt::format(" = {}", name->file->text(value)) : "";
    }

    template <class Fields>
    Signature with_fields(std::string const& head, Fields const& fields, bool is_tuple) const
    {
        if (fields.empty()) {
            return line(head);
        }
        Signature made{head + (is_tuple ? "(" : " { "), {}, is_tuple ? ")" : " }"};
        for (Field const& field : fields) {
            made.parameters.push_back(is_tuple ? shown(field.type) : (*this)(&field).before);
        }
        return made;
    }

    Signature with_parameters(std::string const& head, std::vector<Local*> const& locals) const
    {
        if (locals.empty()) {
            return line(head);
        }
        Signature made{head + "(", {}, ")"};
        for (Local const* const local : locals) {
            made.parameters.push_back(parameter(*local));
        }
        return made;
    }

    driver::Workspace& program_;
    TypeRef owner_;
    Substitution arguments_;
};

} // namespace

std::string Signature::text() const
{
    return fmt::format("{}{}{}", before, fmt::join(parameters, ", "), after);
}

Signature signature_of(driver::Workspace& program, Target const& target, TypeRef owner)
{
    return std::visit(SignatureWriter{program, owner}, target);
}

std::string_view parameter_name(std::string_view parameter)
{
    std::size_t const colon = parameter.find(':');
    return parameter.substr(0, colon == parameter.npos ? 0 : colon);
}

} // namespace janus::ide
