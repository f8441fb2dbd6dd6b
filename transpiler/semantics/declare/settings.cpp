#include "semantics/declare/settings.hpp"

#include "semantics/program/value_parts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace janus::semantics {

namespace {

// The options of every program, and the other uses of janus.toml and of `JANUS_` variables.
// tests/tools/driver/settings.sh compares this list with the output of `--help`.
constexpr std::string_view reserved_settings =
    " admin admin_token advertise cache_dir cache_mb cluster config connect cxx cxxflags "
    "default_store drain drain_delay faults filter help inject insecure listen log_format "
    "log_level memory_limit_mb node nodes observe offers print_config project proxy_headers "
    "purge_after rehearsal_step repeat_as seed seeds serve shutdown sim store store_grace_period "
    "stuck_after time tls toolchain trusted_proxies version workers zone ";

bool is_scalar_setting(TypeRef type)
{
    if (type->kind == TypeKind::variants) {
        return type->variants->payload_free && type->variants->kind == VariantsKind::enumeration &&
               !type->variants->cases.empty();
    }
    bool const is_wide = type->kind == TypeKind::i128 || type->kind == TypeKind::u128;
    return (is_integer(type) && !is_wide) || is_float(type) || type->kind == TypeKind::boolean ||
           type->kind == TypeKind::error || is_library_type(type, {"String", "Duration"});
}

void check_setting_type(Environment& environment, Field const& field, ast::Field const& syntax)
{
    bool const has_elements =
        field.type->kind == TypeKind::option || is_library_type(field.type, {"List"});
    if (!is_scalar_setting(has_elements ? field.type->arguments[0] : field.type)) {
        environment.report(
            Diagnostic{Code::S2001, syntax.type->span,
                       fmt::format("a setting cannot have the type `{}`", to_string(field.type))}
                .note("a setting is a `bool`, a number of up to 64 bits, a `String`, a `Duration`, "
                      "an enum without fields, or an option or a list of one of these")
                .suggest("use one setting for each part, or a `String` that the program parses"));
    }
}

void check_setting_name(Environment& environment, Field const& field)
{
    std::string_view const name = field.name;
    if (name.starts_with('_') ||
        name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") != name.npos) {
        environment.report(
            Diagnostic{Code::S2001, field.span,
                       fmt::format("`{}` is not a valid name for a setting", name)}
                .suggest("use the characters a-z, 0-9 and _, because the name is also a flag and "
                         "an environment variable"));
    } else if (reserved_settings.find(fmt::format(" {} ", name)) != std::string_view::npos) {
        environment.report(
            Diagnostic{Code::S0008, field.span,
                       fmt::format("Janus itself has an option called `{}`", name)}
                .suggest(fmt::format("choose another name, such as `app_{}`", name)));
    }
}

void declare_current(Environment& environment, Struct& settings, ModuleScope& scope)
{
    constexpr std::string_view name = "current";
    auto const refuse = [&](Span span) {
        environment.report(
            Diagnostic{Code::S0008, span,
                       fmt::format("`@settings` already declares `{}.current()`", settings.name)}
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

} // namespace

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
                Diagnostic{Code::P0010, mark->span, "a generic struct cannot have `@settings`"}
                    .suggest("remove its type parameters"));
            continue;
        }
        if (!mark->arguments.empty()) {
            environment.report(
                Diagnostic{Code::S2001, mark->span, "`@settings` takes no arguments here"}.suggest(
                    "write `@settings`, and give the fields defaults"));
        }
        for (std::size_t at = 0; at < settings.fields.size(); ++at) {
            Field const& field = settings.fields[at];
            check_setting_type(environment, field, declared.syntax->fields[at]);
            check_setting_name(environment, field);
            auto const [owner, first] =
                taken.try_emplace(field.name, &settings, field.span).first->second;
            if (owner != &settings) {
                environment.report(
                    Diagnostic{Code::S0008, field.span,
                               fmt::format("the setting `{}` is declared twice", field.name)}
                        .at(first, "first declared here")
                        .suggest(
                            "rename one of them, because all settings share one command line"));
            }
        }
        declare_current(environment, settings, *declared.scope);
    }
}

} // namespace janus::semantics
