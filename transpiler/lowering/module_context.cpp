#include "lowering/module_context.hpp"

#include <fmt/format.h>

#include "lowering/spelling/names.hpp"
#include "lowering/values/literals.hpp"
#include "semantics/program/program.hpp"
#include "semantics/program/workflow.hpp"

namespace janus::lowering {

using namespace semantics;

ModuleContext::ModuleContext(Program const& program_, Module const& module_,
                             EntityNames const& names_, source::SourceSet const& sources,
                             diagnostics::Diagnostics& diagnostics_, bool wrap_)
    : program(program_), module(module_), names(names_), diagnostics(diagnostics_),
      comments(module_.syntax, module_.file < sources.size() ? &sources[module_.file] : nullptr),
      wrap(wrap_), file(module_.file < sources.size() ? &sources[module_.file] : nullptr)
{}

std::string ModuleContext::spell_in(Module const* owner, std::string const& name) const
{
    if (owner == &module && !global_ && !hidden.contains(name)) {
        return name;
    }
    return with_namespace(owner, name);
}

/// Returns whether a type or a namespace of this name may be visible in a specialisation of one of
/// the runtime's templates, where it would hide the namespace of a module.
static bool may_be_in_runtime(std::string const& name)
{
    static NameSet const lower_case{"i128",     "u128",       "characters", "checked", "is_one_of",
                                    "key",      "message",    "metrics",    "numeric", "parameters",
                                    "returned", "saturating", "workflow",   "if_plain"};
    return (name[0] >= 'A' && name[0] <= 'Z') || lower_case.contains(name);
}

std::string ModuleContext::with_namespace(Module const* owner, std::string const& name) const
{
    std::string const& space = names.name_space(owner);
    std::string const first = space.substr(0, space.find("::"));
    // C++ ignores functions and variables when it looks up the name before a `::`.
    bool const ambiguous = may_be_in_runtime(first) ||
                           (!global_ && (hidden.contains(first) || names.is_type(&module, first) ||
                                         names.is_inner_namespace(first)));
    return fmt::format("{}{}::{}", ambiguous ? "::" : "", space, name);
}

std::string ModuleContext::spell_callee(Function const& function) const
{
    auto const is_foreign = [this](TypeRef type) {
        Entity const* const declared =
            type->structure ? static_cast<Entity const*>(type->structure) : type->variants;
        return type->kind >= TypeKind::void_ &&
               !(declared && declared->module == &module && type->arguments.empty());
    };
    bool const needs_namespace = function.module && function.cpp_name.empty() &&
                                 std::ranges::any_of(function.parameters, is_foreign, &Local::type);
    return needs_namespace ? with_namespace(function.module, names.simple(&function))
                           : spell(function);
}

std::string ModuleContext::spell(Entity const& entity) const
{
    if (!entity.cpp_name.empty()) {
        return entity.cpp_name;
    }
    unused_rows.erase(&entity);
    return entity.module ? spell_in(entity.module, names.simple(&entity))
                         : "janus::" + std::string(entity.name);
}

std::string ModuleContext::spell(Entity const& entity, std::span<TypeRef const> arguments) const
{
    return spell(entity) +
           (arguments.empty() ? "" : fmt::format("<{}>", spell_arguments(arguments)));
}

std::string ModuleContext::spell_function(Function const& function) const
{
    if (!function.foreign) {
        return spell(function);
    }
    // Other arguments would make C++ consider functions such as `janus::add` too.
    return std::ranges::all_of(function.parameters, is_scalar, &Local::type)
               ? spell_in(function.module, names.simple(&function))
               : with_namespace(function.module, names.simple(&function));
}

std::string ModuleContext::spell_impl(TypeRef trait, TypeRef type) const
{
    return fmt::format("janus::Impl<{}, {}>", spell(*trait->trait, trait->arguments), spell(type));
}

std::string ModuleContext::spell_class(Actor const& actor) const
{
    std::vector<TypeRef> parameters;
    for (TypeParameter const& parameter : actor.generics) {
        parameters.push_back(parameter.type);
    }
    return spell(actor, parameters);
}

std::string ModuleContext::qualified(Entity const& entity) const
{
    return globally([&] { return with_namespace(entity.module, names.simple(&entity)); });
}

std::string ModuleContext::text_of(source::Span span) const
{
    return file && span.end <= file->text().size() ? comments.text(span) : "";
}

std::string ModuleContext::spell_global(TypeRef type) const
{
    return globally([&] { return spell(type); });
}

std::string ModuleContext::spell_result(TypeRef type) const
{
    return is_void(type) ? "void" : spell(type);
}

std::string ModuleContext::spell_task(TypeRef result) const
{
    return is_void(result) ? "janus::Task<>" : fmt::format("janus::Task<{}>", spell(result));
}

std::string ModuleContext::spell_parameter(TypeRef type) const
{
    if (type->kind == TypeKind::reference) {
        return spell(type);
    }
    return is_scalar(type) ? spell(type) : spell(type) + " const&";
}

std::string ModuleContext::spell_arguments(std::span<TypeRef const> arguments) const
{
    std::string text;
    for (TypeRef argument : arguments) {
        text += (text.empty() ? "" : ", ") + spell(argument);
    }
    return text;
}

static std::string spell_extern_type(ExternType const& type)
{
    if (type.is_handle()) {
        std::string const name = fmt::format("{}.{}{}", type.module->path, type.prefix, type.name);
        return fmt::format("janus::CHandle<{}>", lowering::quoted(name));
    }
    return fmt::format("{}{}>", type.serializable ? "janus::Serialized<" : "janus::Foreign<",
                       type.cpp_name);
}

std::string ModuleContext::spell(TypeRef type) const
{
    auto const& arguments = type->arguments;
    switch (type->kind) {
    case TypeKind::i8:
        return "std::int8_t";
    case TypeKind::i16:
        return "std::int16_t";
    case TypeKind::i32:
        return "std::int32_t";
    case TypeKind::i64:
        return "std::int64_t";
    case TypeKind::i128:
        return "janus::i128";
    case TypeKind::u8:
        return "std::uint8_t";
    case TypeKind::u16:
        return "std::uint16_t";
    case TypeKind::u32:
        return "std::uint32_t";
    case TypeKind::u64:
        return "std::uint64_t";
    case TypeKind::u128:
        return "janus::u128";
    case TypeKind::isize:
        return "std::ptrdiff_t";
    case TypeKind::usize:
        return "std::size_t";
    case TypeKind::f32:
        return "float";
    case TypeKind::f64:
        return "double";
    case TypeKind::boolean:
        return "bool";
    case TypeKind::character:
        return "char32_t";
    case TypeKind::void_:
    case TypeKind::never:
        return "janus::Unit";
    case TypeKind::structure:
        if (is_anonymous_struct(type)) {
            std::string const name = qualified(*type->structure);
            anonymous_structs.emplace(name, type->structure);
            return arguments.empty() ? name
                                     : fmt::format("{}<{}>", name, spell_arguments(arguments));
        }
        return spell(*type->structure, arguments);
    case TypeKind::variants:
        return spell(*type->variants, arguments);
    case TypeKind::open_error:
        return "janus::Error";
    case TypeKind::unique:
        return spell_in(names.module_of_unique(type), names.simple_unique(type)) +
               (arguments.size() > 1 ? fmt::format("<{}>", spell_arguments(arguments.subspan(1)))
                                     : "");
    case TypeKind::supervisor_ref:
        return "janus::SupervisorRef";
    case TypeKind::extern_type:
        return spell_extern_type(*type->extern_type);
    case TypeKind::option:
        return fmt::format("janus::Option<{}>", spell(arguments[0]));
    case TypeKind::result: {
        std::string const error = spell(arguments[1]);
        return fmt::format("janus::Result<{}{}", spell(arguments[0]),
                           error == "janus::AskError" ? ">" : fmt::format(", {}>", error));
    }
    case TypeKind::tuple:
        return fmt::format("std::tuple<{}>", spell_arguments(arguments));
    case TypeKind::array:
        return fmt::format("std::array<{}, {}>", spell(arguments[0]), type->number);
    case TypeKind::slice:
        return fmt::format("janus::Slice<{}>", spell(arguments[0]));
    case TypeKind::dyn:
        return fmt::format("janus::Dyn<{}>", spell(*type->trait, arguments));
    case TypeKind::function: {
        std::string const result = spell(arguments.back());
        return fmt::format("janus::Function<{}({})>",
                           type->flag ? fmt::format("janus::Task<{}>", result) : result,
                           spell_arguments(arguments.first(arguments.size() - 1)));
    }
    case TypeKind::one_of:
        return fmt::format("janus::OneOf<{}>", spell_arguments(arguments));
    case TypeKind::reference:
        return spell(arguments[0]) + (type->flag ? "&" : " const&");
    case TypeKind::range:
        return fmt::format("janus::Range<{}>", spell(arguments[0]));
    case TypeKind::parameter:
        return parameter_spellings.contains(type) ? parameter_spellings.at(type)
                                                  : names.type_parameter(type->name);
    case TypeKind::variable:
    case TypeKind::error:
        break;
    }
    return "void";
}

std::string ModuleContext::field(Field const& field) const
{
    std::string const renamed = names.renamed(field);
    return renamed.empty() ? field_name(field) : renamed;
}

void ModuleContext::unsupported(source::Span span, std::string_view feature)
{
    diagnostics.add(diagnostics::Diagnostic{diagnostics::Code::C0001, span,
                                            std::string(feature) + " cannot be compiled yet"});
}

std::string field_name(Field const& field)
{
    bool const number =
        !field.name.empty() && field.name.find_first_not_of("0123456789") == field.name.npos;
    if (number) {
        return "item" + std::string(field.name);
    }
    // The variables of a workflow have names such as "return trip/book.seat".
    if (field.name.find_first_of("./") != field.name.npos) {
        return spell_name(identifier_of(field.name));
    }
    // `serialize` is a function of every type with fields.
    return field.name == "serialize" ? "serialize_" : spell_name(field.name);
}

bool is_void(TypeRef type)
{
    return !type || type->kind == TypeKind::void_ || type->kind == TypeKind::never;
}

} // namespace janus::lowering
