//! Prints the header of a module.

#include "emit/emit.hpp"

#include "emit/class_text.hpp"
#include "emit/code_text.hpp"
#include "emit/runtime_headers.hpp"
#include "emit/template_engine.hpp"
#include "emit/type_text.hpp"
#include "emit/writer.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <iterator>
#include <map>
#include <utility>

namespace janus::emit {

namespace cpp = lowering::cpp;

namespace {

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

/// The line of the first body in an incremental build. No header has that many other lines.
constexpr std::uint32_t first_body_line = 1'000'001;

/// Assembles the text of a header from the types, declarations and traits of a unit.
class HeaderPrinter {
public:
    HeaderPrinter(cpp::Unit const& unit, source::SourceSet const& sources, LineNames lines,
                  Build build)
        : unit_(unit), sources_(sources), lines_(std::move(lines)), build_(build)
    {
        lines_.header = true;
    }

    HeaderText run(std::string_view version)
    {
        if (!unit_.types_elsewhere) {
            types();
        }
        declarations();
        traits();
        for (std::string const& include : unit_.late_includes) {
            add_outside(fmt::format("#include <{}.jan.hpp>\n", include), {});
        }
        template_bodies();
        mapped_bodies();
        std::size_t const anonymous_count = anonymous_structs();

        HeaderText made;
        made.parts = {unit_.module_path, unit_.includes, head(version), std::move(parts_),
                      unit_.is_reentered ? "\n#endif\n" : ""};
        std::ranges::copy(unit_.late_includes, std::back_inserter(made.parts.includes));
        std::vector<std::size_t> first_lines;
        std::vector<bool> const is_kept(made.parts.parts.size(), true);
        made.text = joined_parts(made.parts, is_kept, &first_lines);
        for (auto const& [part, marks] : marks_) {
            std::size_t const lines_before =
                build_ == Build::whole ? first_lines[anonymous_count + part] - 1 : 0;
            for (MarkedLine const& mark : marks) {
                made.lines.push_back(
                    {mark.header + static_cast<std::uint32_t>(lines_before), mark.source});
            }
        }
        return made;
    }

private:
    using Run = HeaderPart::Run;

    HeaderPart& add(std::string text, std::string name)
    {
        return parts_.emplace_back(HeaderPart{std::move(text), unit_.name_space, std::move(name)});
    }

    HeaderPart& add_outside(std::string text, std::string name)
    {
        HeaderPart& part = add(std::move(text), std::move(name));
        part.is_enclosed = false;
        return part;
    }

    /// Says which code needs the latest part, which declares or defines the function.
    void attribute_to(cpp::Function const& function)
    {
        HeaderPart& part = parts_.back();
        if (function.is_operation) {
            part.subject = signature_text(function, /*definition=*/false, ";", 0);
        } else {
            part.name = function.owner.empty()
                            ? function.name
                            : function.owner.substr(0, function.owner.find_first_of("<:"));
        }
    }

    void types()
    {
        for (cpp::DataType const& type : unit_.types) {
            if (!type.foreign && !type.is_frame) {
                HeaderPart& part = add(type_text(type), type.name);
                part.name_space = type.name_space;
                part.run = type.kind == cpp::DataKind::forward ? Run::names : Run::none;
                part.is_type = true;
            }
        }
        for (cpp::DataType const& type : unit_.types) {
            if (std::string facts = type_facts_text(type); !facts.empty() && !type.is_frame) {
                // Generated code calls a foreign type by its C++ name.
                HeaderPart& part = add_outside(std::move(facts), type.foreign ? "" : type.name);
                part.name_space = type.name_space;
                part.run = Run::facts;
            }
        }
    }

    void declarations()
    {
        for (cpp::Function const& function : unit_.functions) {
            if (function.declared && !function.is_private) {
                add(optional_line(function.template_head) +
                        signature_text(function, /*definition=*/false, ";", 0),
                    {})
                    .run = Run::prototypes;
                attribute_to(function);
            }
        }
        // Each source file initialises the variables of its imports before its own, even if it does
        // not name them, because its initial values may call functions that do.
        for (cpp::Global const& global : unit_.globals) {
            if (global.is_private) {
                continue;
            }
            add(member_text((global.constant ? "inline constexpr " : "inline ") + global.type,
                            global.name, &global.value, 0),
                global.constant ? global.name : "")
                .run = Run::variables;
        }
        for (cpp::Actor const& actor : unit_.actors) {
            if (actor.is_opaque()) {
                add(fmt::format("class {};\n", actor.name), actor.name).run = Run::names;
            }
        }
        for (cpp::Actor const& actor : unit_.actors) {
            if (!actor.is_opaque()) {
                add(actor_class_text(actor), actor.name);
            }
        }
        for (cpp::Supervisor const& supervisor : unit_.supervisors) {
            add(supervisor_class_text(supervisor), supervisor.name);
        }
    }

    void traits()
    {
        for (cpp::Actor const& actor : unit_.actors) {
            if (!actor.is_opaque()) {
                add_outside(actor_traits_text(actor), actor.name);
                continue;
            }
            add_outside(actor_interface_text(actor) + "extern " + actor_table_text(actor),
                        actor.name)
                .is_interface = true;
            if (actor.api) {
                add_outside("extern " + api_table_text(actor), actor.name);
            }
        }
        for (cpp::Supervisor const& supervisor : unit_.supervisors) {
            add_outside(supervisor_traits_text(supervisor), supervisor.name);
        }
        for (cpp::Impl const& impl : unit_.impls) {
            add_outside(impl_text(impl), {}).subject = impl.specialisation;
        }
    }

    /// Adds the text of `writer`, and keeps its marks.
    void add_body(Writer& writer, std::string name)
    {
        std::string text = writer.take();
        std::uint32_t const blank_lines = text.starts_with('\n') ? 1 : 0;
        text.erase(0, blank_lines);
        std::uint32_t first_line = 1;
        if (build_ == Build::incremental) {
            first_line = next_body_line_;
            next_body_line_ += static_cast<std::uint32_t>(std::ranges::count(text, '\n'));
            text.insert(0, fmt::format("#line {}\n", first_line));
        }
        for (MarkedLine& mark : marks_[parts_.size()] = writer.take_marked()) {
            mark.header += first_line - 1 - blank_lines;
        }
        add(std::move(text), std::move(name));
    }

    void template_bodies()
    {
        for (cpp::DataType const& type : unit_.types) {
            if (type.kind == cpp::DataKind::trait && type.name_space == unit_.name_space) {
                add(trait_object_text(type), type.name);
            }
        }
        for (cpp::Actor const& actor : unit_.actors) {
            if (!actor.is_opaque()) {
                Writer writer(sources_, lines_);
                define_members(writer, actor);
                add_body(writer, actor.name);
            }
        }
        for (cpp::Function const& function : unit_.functions) {
            if (function.in_header && !function.maps_lines) {
                Writer writer(sources_, lines_);
                writer.function(fmt::format("{}\n{}", function.template_head,
                                            signature_text(function, /*definition=*/true, "", 0)),
                                function.body, function.written);
                add_body(writer, {});
                attribute_to(function);
            }
        }
    }

    /// Adds the functions that have `#line` directives. They come last in the header, so that the
    /// other lines keep their numbers.
    void mapped_bodies()
    {
        LineNames lines = lines_;
        lines.header = false;
        lines.generated.clear();
        for (cpp::Function const& function : unit_.functions) {
            if (function.maps_lines) {
                Writer writer(sources_, lines);
                writer.text(function.template_head + "\n");
                writer.function(signature_text(function, /*definition=*/true, "", 0), function.body,
                                function.written);
                add(writer.take(), function.name);
            }
        }
    }

    /// Prepends the anonymous structs that the other parts name, and returns their number.
    std::size_t anonymous_structs()
    {
        std::vector<HeaderPart> named;
        for (cpp::DataType const& type : unit_.anonymous_structs) {
            if (std::ranges::any_of(parts_, [&](HeaderPart const& part) {
                    return part.text.find(type.name) != std::string::npos;
                })) {
                named.push_back({.text = anonymous_struct_text(type),
                                 .name_space = type.name_space,
                                 .name = type.name,
                                 .is_enclosed = false,
                                 .is_type = true});
            }
        }
        parts_.insert(parts_.begin(), named.begin(), named.end());
        return named.size();
    }

    std::string head(std::string_view version) const
    {
        std::string body;
        for (HeaderPart const& part : parts_) {
            body += part.text;
        }
        std::string includes = runtime_includes(unit_, body);
        if (!unit_.foreign_declarations.empty()) {
            includes += fmt::format("\n{}\n", lines_text(unit_.foreign_declarations));
        }
        for (std::string const& include : unit_.includes) {
            includes += fmt::format("#include <{}.jan.hpp>\n", include);
        }
        for (std::string const& include : unit_.foreign_headers) {
            includes += fmt::format("#include \"{}\"\n", include);
        }
        return render("header.hpp.in", {{"version", std::string(version)},
                                        {"source", unit_.module_path + ".jan"},
                                        {"guard", guard_text(unit_)},
                                        {"includes", includes}});
    }

    cpp::Unit const& unit_;
    source::SourceSet const& sources_;
    LineNames lines_;
    Build const build_;
    std::vector<HeaderPart> parts_;
    // By the index of the part. In a whole build, line 1 is the first line of the part.
    std::map<std::size_t, std::vector<MarkedLine>> marks_;
    std::uint32_t next_body_line_ = first_body_line;
};

} // namespace

HeaderText header_text(cpp::Unit const& unit, source::SourceSet const& sources,
                       LineNames const& lines, std::string_view version, Build build)
{
    return HeaderPrinter(unit, sources, lines, build).run(version);
}

} // namespace janus::emit
