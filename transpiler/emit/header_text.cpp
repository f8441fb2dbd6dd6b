#include "emit/header_text.hpp"

#include "emit/class_text.hpp"
#include "emit/declaration_text.hpp"
#include "emit/impl_text.hpp"
#include "emit/runtime_headers.hpp"
#include "emit/source_text.hpp"
#include "emit/template_engine.hpp"
#include "emit/trait_text.hpp"
#include "emit/type_text.hpp"
#include "emit/writer.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace janus::emit {

namespace cpp = lowering::cpp;

namespace {

/// Wraps `content` in the namespace. Returns an empty string if there is no content.
std::string in_namespace(std::string const& name_space, std::string const& content)
{
    if (content.empty()) {
        return {};
    }
    return fmt::format("namespace {} {{\n\n{}\n}}  // namespace {}\n", name_space, content,
                       name_space);
}

void append(std::string& text, std::string const& more)
{
    if (more.empty()) {
        return;
    }
    text += (text.empty() ? "" : "\n") + more;
}

/// Each definition has a guard, because every module that uses an anonymous struct defines it.
std::string anonymous_structs_text(cpp::Unit const& unit)
{
    std::string text;
    for (cpp::DataType const& type : unit.anonymous_structs) {
        append(text,
               fmt::format("#ifndef JANUS_{0}\n#define JANUS_{0}\n{1}\n{2}#endif\n", type.name,
                           in_namespace(type.name_space, type_text(type)), type_facts_text(type)));
    }
    return text;
}

std::string types_text(cpp::Unit const& unit)
{
    std::string all;
    std::string text;
    std::string name_space = unit.name_space;
    bool previous_short = false;
    for (cpp::DataType const& type : unit.types) {
        if (type.foreign) {
            continue;
        }
        if (type.name_space != name_space) {
            append(all, in_namespace(name_space, std::exchange(text, {})));
            name_space = type.name_space;
        }
        std::string const one = type_text(type);
        bool const is_short = type.kind == cpp::DataKind::forward;
        if (is_short && previous_short) {
            text += one;
        } else {
            append(text, one);
        }
        previous_short = is_short;
    }
    append(all, in_namespace(name_space, text));
    return all;
}

std::string prototypes_text(cpp::Unit const& unit)
{
    std::string text;
    for (cpp::Function const& function : unit.functions) {
        if (!function.declared) {
            continue;
        }
        text += lines_text(function.doc);
        if (!function.template_head.empty()) {
            text += function.template_head + "\n";
        }
        text += signature_text(function, false, ";", 0);
    }
    return text;
}

std::string globals_text(cpp::Unit const& unit)
{
    std::string text;
    for (cpp::Global const& global : unit.globals) {
        text += lines_text(global.doc) +
                member_text((global.constant ? "inline constexpr " : "inline ") + global.type,
                            global.name, &global.value, 0);
    }
    return text;
}

std::string classes_text(cpp::Unit const& unit)
{
    std::string text;
    for (cpp::Actor const& actor : unit.actors) {
        append(text, actor_class_text(actor));
    }
    for (cpp::Supervisor const& supervisor : unit.supervisors) {
        append(text, supervisor_class_text(supervisor));
    }
    return text;
}

void template_bodies(Writer& writer, cpp::Unit const& unit)
{
    auto const separate = [&writer] {
        if (!writer.is_empty()) {
            writer.blank();
        }
    };
    for (cpp::DataType const& type : unit.types) {
        if (type.kind != cpp::DataKind::trait || type.name_space != unit.name_space) {
            continue;
        }
        separate();
        writer.text(trait_object_text(type));
    }
    for (cpp::Actor const& actor : unit.actors) {
        if (actor.template_head.empty()) {
            define_templates(writer, actor);
        } else {
            define_actor(writer, actor);
        }
    }
    for (cpp::Function const& function : unit.functions) {
        if (!function.in_header || function.maps_lines) {
            continue;
        }
        separate();
        writer.function(
            fmt::format("{}\n{}", function.template_head, signature_text(function, true, "", 0)),
            function.body, function.written);
    }
}

/// Returns the functions that have `#line` directives. They come last in the header, so that the
/// other lines keep their numbers.
std::string mapped_bodies(cpp::Unit const& unit, source::SourceSet const& sources, LineNames lines)
{
    lines.header = false;
    lines.generated.clear();
    Writer writer(sources, lines);
    for (cpp::Function const& function : unit.functions) {
        if (function.maps_lines) {
            writer.text(
                fmt::format("{}{}\n", writer.is_empty() ? "" : "\n", function.template_head));
            writer.function(signature_text(function, true, "", 0), function.body, function.written);
        }
    }
    return in_namespace(unit.name_space, writer.take());
}

/// If the first include of a header includes that header in turn, the inner copy must be the one
/// that counts. `#pragma once` would skip it.
std::string guard_text(cpp::Unit const& unit)
{
    if (!unit.is_reentered) {
        return "#pragma once";
    }
    std::string name = unit.name_space;
    std::ranges::replace(name, ':', '_');
    return fmt::format(
        "#include <{0}.jan.hpp>\n\n#ifndef JANUS_MODULE_{1}\n#define JANUS_MODULE_{1}",
        unit.includes.front(), name);
}

} // namespace

HeaderText header_text(cpp::Unit const& unit, source::SourceSet const& sources, LineNames lines,
                       std::string_view version)
{
    lines.header = true;
    std::string types;
    std::string facts;
    if (!unit.types_elsewhere) {
        types = types_text(unit);
        for (cpp::DataType const& type : unit.types) {
            facts += type_facts_text(type);
        }
    }
    std::string traits;
    for (cpp::Actor const& actor : unit.actors) {
        append(traits, actor_traits_text(actor) + grain_type_text(actor, "extern "));
    }
    for (cpp::Supervisor const& supervisor : unit.supervisors) {
        append(traits, supervisor_traits_text(supervisor));
    }
    for (cpp::Impl const& impl : unit.impls) {
        append(traits, impl_text(impl));
    }
    std::string declarations = prototypes_text(unit);
    append(declarations, globals_text(unit));
    append(declarations, classes_text(unit));
    std::string body = anonymous_structs_text(unit);
    append(body, types);
    append(body, facts);
    append(body, in_namespace(unit.name_space, declarations));
    append(body, traits);
    for (std::string const& include : unit.late_includes) {
        append(body, fmt::format("#include <{}.jan.hpp>\n", include));
    }

    Writer writer(sources, lines);
    template_bodies(writer, unit);
    std::string const bodies = writer.take();
    append(body, in_namespace(unit.name_space, bodies));
    append(body, mapped_bodies(unit, sources, lines));
    std::string includes = runtime_includes(unit, body);
    if (!unit.foreign_declarations.empty()) {
        includes += fmt::format("\n{}\n", lines_text(unit.foreign_declarations));
    }
    for (std::string const& include : unit.includes) {
        includes += fmt::format("#include <{}.jan.hpp>\n", include);
    }
    for (std::string const& include : unit.foreign_headers) {
        includes += fmt::format("#include \"{}\"\n", include);
    }

    HeaderText made;
    made.text = render("header.hpp.in", {{"version", std::string(version)},
                                         {"source", unit.module_path + ".jan"},
                                         {"doc", lines_text(unit.doc)},
                                         {"guard", guard_text(unit)},
                                         {"includes", includes},
                                         {"body", unit.is_reentered ? body + "\n#endif\n" : body}});
    made.lines = writer.take_marked();
    auto const before = made.text.begin() + static_cast<std::ptrdiff_t>(made.text.rfind(bodies));
    auto const lines_before =
        static_cast<std::uint32_t>(std::count(made.text.begin(), before, '\n'));
    for (MarkedLine& line : made.lines) {
        line.header += lines_before;
    }
    return made;
}

} // namespace janus::emit
