// Declares the structs that are marked `@settings`, and reads `@secret`.

#include "semantics/declare/settings.hpp"

#include "semantics/declare/columns.hpp"
#include "semantics/program/report.hpp"
#include "semantics/program/value_parts.hpp"

namespace janus::semantics {

// -- settings

// The options of every program, and the other uses of janus.toml and of `JANUS_` variables.
// tests/tools/driver/settings.sh compares this list with the output of `--help`.
constexpr std::string_view reserved_settings =
    " admin admin_token advertise cache_dir cache_mb cluster config connect cxx cxxflags "
    "default_store drain drain_delay events faults filter help inject insecure listen log_format "
    "log_level memory_limit_mb node nodes observe offers print_config project proxy_headers "
    "purge_after rehearsal_step repeat_as seed seeds serve shutdown sim store store_grace_period "
    "stuck_after time tls toolchain trusted_proxies version workers zone ";

static bool is_scalar_setting(TypeRef type)
{
    if (type->kind == TypeKind::variants) {
        return type->variants->payload_free && type->variants->kind == VariantsKind::enumeration &&
               !type->variants->cases.empty();
    }
    bool const is_wide = type->kind == TypeKind::i128 || type->kind == TypeKind::u128;
    return (is_integer(type) && !is_wide) || is_float(type) || type->kind == TypeKind::boolean ||
           type->kind == TypeKind::error || is_library_type(type, {"String", "Duration"});
}

static void check_setting_type(Environment& environment, Field const& field,
                               ast::Field const& syntax)
{
    bool const has_elements =
        field.type->kind == TypeKind::option || is_library_type(field.type, {"List"});
    if (!is_scalar_setting(has_elements ? field.type->arguments[0] : field.type)) {
        environment.report(
            diagnostic(Code::S2001, syntax.type->span, "a setting cannot have the type `{}`",
                       to_string(field.type))
                .note("a setting is a `bool`, a number of up to 64 bits, a `String`, a `Duration`, "
                      "an enum without fields, or an option or a list of one of these")
                .suggest("use one setting for each part, or a `String` that the program parses"));
    }
}

static void check_setting_name(Environment& environment, Field const& field)
{
    std::string_view const name = field.name;
    if (name.starts_with('_') ||
        name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") != name.npos) {
        environment.report(
            diagnostic(Code::S2001, field.span, "`{}` is not a valid name for a setting", name)
                .suggest("use the characters a-z, 0-9 and _, because the name is also a flag and "
                         "an environment variable"));
    } else if (reserved_settings.find(fmt::format(" {} ", name)) != std::string_view::npos) {
        environment.report(
            diagnostic(Code::S0008, field.span, "Janus itself has an option called `{}`", name)
                .suggest(fmt::format("choose another name, such as `app_{}`", name)));
    }
}

static void declare_current(Environment& environment, Struct& settings, ModuleScope& scope)
{
    constexpr std::string_view name = "current";
    auto const refuse = [&](Span span) {
        environment.report(diagnostic(Code::S0008, span,
                                      "`@settings` already declares `{}.current()`", settings.name)
                               .suggest("choose another name"));
    };
    for (Field const& field : settings.fields) {
        if (field.name == name) {
            refuse(field.span);
        }
    }
    for (Function const* const method : settings.methods) {
        if (method->name == name) {
            refuse(method->span);
        }
    }
    auto* const syntax = environment.make<ast::Function>();
    syntax->name = {name, settings.span};
    syntax->name.span.end = settings.span.begin;
    syntax->visible = true;
    Function& made = *make_function(environment, *syntax, scope, FunctionKind::builtin);
    made.module = nullptr; // like a function of the prelude, it has no body to lower
    made.cpp_name = name;
    made.declared_effects = {EffectKind::io};
    made.is_static = true;
    made.owner = made.result = environment.types.structure(&settings);
    settings.methods.push_back(&made);
    settings.current = &made;
}

void declare_settings(Environment& environment, Declarations const& declarations)
{
    std::map<std::string_view, std::pair<Struct const*, Span>> taken;
    for (auto const& declared : declarations.structs) {
        Struct& settings = *declared.entity;
        auto const* const mark = find_annotation(declared.syntax->annotations, "settings");
        if (!mark) {
            continue;
        }
        if (!settings.generics.empty()) {
            environment.report(
                diagnostic(Code::P0010, mark->span, "a generic struct cannot have `@settings`")
                    .suggest("remove its type parameters"));
            continue;
        }
        if (!mark->arguments.empty()) {
            environment.report(
                diagnostic(Code::S2001, mark->span, "`@settings` takes no arguments here")
                    .suggest("write `@settings`, and give the fields defaults"));
        }
        for (std::size_t at = 0; at < settings.fields.size(); ++at) {
            Field const& field = settings.fields[at];
            check_setting_type(environment, field, declared.syntax->fields[at]);
            check_setting_name(environment, field);
            auto const [owner, first] =
                taken.try_emplace(field.name, &settings, field.span).first->second;
            if (owner != &settings) {
                environment.report(
                    diagnostic(Code::S0008, field.span, "the setting `{}` is declared twice",
                               field.name)
                        .at(first, "first declared here")
                        .suggest(
                            "rename one of them, because all settings share one command line"));
            }
        }
        declare_current(environment, settings, *declared.scope);
    }
}

// -- secrets

static bool read_secret_mark(Environment& environment, ast::List<ast::Annotation> annotations)
{
    ast::Annotation const* const mark = find_annotation(annotations, "secret");
    if (mark && !mark->arguments.empty()) {
        environment.report(diagnostic(Code::S2001, mark->span, "`@secret` takes no arguments")
                               .suggest("write `@secret`"));
    }
    return mark != nullptr;
}

template <class Fields>
static void mark_secret_fields(Environment& environment, Fields& fields,
                               ast::List<ast::Field> syntax)
{
    for (std::size_t at = 0; at < syntax.size(); ++at) {
        fields[at].is_secret = read_secret_mark(environment, syntax[at].annotations);
    }
}

static void mark_secret_parameters(Environment& environment, std::vector<Local*> const& parameters,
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
                diagnostic(Code::P0010, written.span, "a whole message cannot be `@secret`")
                    .suggest("write `@secret` before the fields of its cases"));
        }
    }
}

static bool declares_one_name(ast::StateField const& variable)
{
    auto const* const let = ast::get_if<ast::Let>(variable.statement);
    auto const* const path = let ? ast::get_if<ast::PathPattern>(let->pattern) : nullptr;
    return !let || (path && !path->positional && !path->named);
}

static void check_secret_variable(Environment& environment, ast::StateField const& variable)
{
    if (!read_secret_mark(environment, variable.annotations)) {
        return;
    }
    Span const mark = find_annotation(variable.annotations, "secret")->span;
    if (!declares_one_name(variable)) {
        environment.report(diagnostic(Code::P0010, mark, "`@secret` cannot be used with a pattern")
                               .suggest("declare the secret with a `let` of its own"));
    }
    if (auto const exposing = std::ranges::find_if(variable.annotations, exposes_field);
        exposing != variable.annotations.end()) {
        environment.report(
            diagnostic(Code::P0010, mark, "a `@secret` field cannot have `@{}`",
                       exposing->name.text)
                .note("a column is readable in SQL and appears in the results of queries")
                .suggest("expose another field, such as a hash of the secret"));
    }
}

static void read_secret_key(Environment& environment, Actor const& grain)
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
            diagnostic(Code::P0010, (*part)->span,
                       "a grain with a secret key cannot have `@index` or `@column`")
                .at(grain.columns.front().span, "each row with this column also has the key")
                .suggest("use a hash of the secret as the key"));
    }
}

/// The key in a `GrainRef` includes the keys of the references among its parts, at any depth.
static void mark_keys_with_secret_references(Declarations const& declarations)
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
