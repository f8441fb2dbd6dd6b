//! Prints the source file of a module, with the classes of its actors and all bodies, in the order
//! of the Janus file. `emit`, which prints both files, is at the end.

#include <algorithm>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "emit/class_text.hpp"
#include "emit/code_text.hpp"
#include "emit/emit.hpp"
#include "emit/runtime_headers.hpp"
#include "emit/template_engine.hpp"
#include "emit/type_text.hpp"
#include "lowering/cpp_unit.hpp"
#include "lowering/values/literals.hpp"

namespace janus::emit {

namespace cpp = lowering::cpp;

namespace {

// -- Comments on the header's declarations

/// Returns the name of a declaration and its indented comments, or nothing if it has none.
std::string comment_entry(std::string const& name, cpp::Lines const& comments,
                          cpp::Lines const& more = {})
{
    std::string text;
    for (cpp::Lines const* const lines : {&comments, &more}) {
        for (std::string_view line : *lines) {
            line.remove_prefix(std::min(line.find_first_not_of('/'), line.size()));
            text += line.empty() ? "" : fmt::format("//  {}\n", line);
        }
    }
    return text.empty() ? text : fmt::format("// {}\n{}", name, text);
}

std::string field_comments(std::string const& owner, std::vector<cpp::Field> const& fields)
{
    std::string text;
    for (cpp::Field const& field : fields) {
        text += comment_entry(fmt::format("{}::{}", owner, field.name), field.doc);
    }
    return text;
}

/// Prints the program's comments on the declarations in a module's header. They go into the source
/// file, because a build system recompiles every user of a header that changes in any way. Returns
/// a block of comments that begins with a blank line, or nothing if there are none.
std::string header_comments_text(cpp::Unit const& unit)
{
    std::string text;
    for (cpp::DataType const& type : unit.types) {
        if (type.name_space != unit.name_space) {
            continue;
        }
        text += comment_entry(type.name, type.doc) + field_comments(type.name, type.fields);
        for (cpp::Case const& one : type.cases) {
            std::string const name = fmt::format("{}::{}", type.name, one.name);
            text += comment_entry(name, one.doc) + field_comments(name, one.fields);
        }
    }
    for (cpp::Global const& global : unit.globals) {
        text += global.is_private ? "" : comment_entry(global.name, global.doc);
    }
    for (cpp::Actor const& actor : unit.actors) {
        text += actor.is_opaque() ? "" : comment_entry(actor.name, actor.doc, actor.comments);
    }
    for (cpp::Function const& function : unit.functions) {
        if (function.in_header) {
            text += comment_entry(function.name + "()", function.doc, function.comments);
        }
    }
    return text.empty() ? text
                        : fmt::format("\n// Comments on the declarations in {}.jan.hpp:\n//\n{}",
                                      unit.module_path, text);
}

// -- Definitions

void define(Writer& writer, cpp::Function const& function)
{
    writer.blank();
    writer.text(lines_text(function.comments) + lines_text(function.doc));
    std::string const head =
        optional_line(function.class_head) + optional_line(function.template_head);
    writer.function(head + signature_text(function, /*definition=*/true, "", 0), function.body,
                    function.written);
}

void define(Writer& writer, cpp::Actor const& actor)
{
    if (actor.is_opaque()) {
        writer.text(fmt::format("\n// {}\n{}{}{}", actor.section, lines_text(actor.comments),
                                lines_text(actor.doc), actor_class_text(actor)));
        define_members(writer, actor);
    }
}

void define(Writer& writer, cpp::Supervisor const& supervisor)
{
    writer.blank();
    writer.text(fmt::format("// {}\n{}{}", supervisor.section, lines_text(supervisor.comments),
                            lines_text(supervisor.doc)));
    writer.text(supervisor_children_text(supervisor));
    for (cpp::Function const& function : supervisor.functions) {
        define(writer, function);
    }
}

/// Defines the functions through which the module calls C++. Few readers want to see their checks.
void define_extern_wrappers(Writer& writer, cpp::Unit const& unit)
{
    if (unit.extern_wrappers.empty()) {
        return;
    }
    writer.text(fmt::format("\n// Each `extern func` checks the types of its C++ function, and "
                            "then calls it.\nnamespace {} {{\n",
                            unit.name_space));
    for (std::size_t const index : unit.extern_wrappers) {
        define(writer, unit.functions[index]);
    }
    writer.text("\n}  // namespace " + unit.name_space + "\n");
}

// -- Tables for the runtime

/// Returns the code that registers the module's tests.
std::string tests_text(cpp::Unit const& unit, std::string const& source_name)
{
    std::string tests;
    for (cpp::Test const& test : unit.tests) {
        std::string functions = "&" + test.function;
        for (std::string const& settings : test.settings) {
            functions += ", &" + settings;
        }
        tests +=
            fmt::format("        janus::test_case({}, {}, {}, {}),\n", lowering::quoted(test.title),
                        lowering::quoted(source_name), test.line, functions);
    }
    return render("tests.cpp.in", {{"namespace", unit.name_space},
                                   {"number", std::to_string(unit.number)},
                                   {"tests", tests}});
}

/// Returns the code that registers the C++ functions which the simulator cannot run.
std::string not_simulable_text(cpp::Unit const& unit)
{
    std::string functions;
    for (std::string const& function : unit.not_simulable) {
        functions += (functions.empty() ? "" : ", ") + lowering::quoted(function);
    }
    return render("not_simulable.cpp.in",
                  {{"namespace", unit.name_space}, {"functions", functions}});
}

/// Returns the code that registers the module's variables, of which each node has its own copy.
std::string module_variables_text(cpp::Unit const& unit)
{
    std::string variables;
    for (cpp::Global const& global : unit.globals) {
        if (global.is_per_node) {
            variables += (variables.empty() ? "&" : ", &") + global.name;
        }
    }
    return variables.empty() ? variables
                             : render("module_variables.cpp.in",
                                      {{"namespace", unit.name_space}, {"variables", variables}});
}

/// Joins the short lines of a schema, such as those of its fields and columns.
std::string join_json_rows(std::string json)
{
    constexpr std::string_view gap = "\n    ";
    std::string const row = fmt::format("{}[", gap);
    for (std::size_t at = json.find(row); at != json.npos; at = json.find(row, at)) {
        json.replace(at, gap.size(), json[at - 1] == ',' ? " " : "");
    }
    for (std::string_view const start : {"\n  \"key\"", "\n  \"types\""}) {
        json.replace(json.find(start), 3, " ");
    }
    json.erase(json.rfind('\n'), 1);
    return json;
}

/// Breaks each long line after a comma, and prefers the commas of the outermost values.
std::string wrap_json(std::string json)
{
    constexpr std::size_t max_line = 100;
    constexpr std::size_t min_line = 24; // An earlier break would leave the line almost empty.
    constexpr std::string_view continuation = "\n        ";
    std::size_t line = 0;
    std::size_t gap = 0; // the best space to replace, if it comes after `line`
    int depth = 0;
    int gap_depth = 0;
    bool is_in_string = false;
    for (std::size_t at = 0; at < json.size(); ++at) {
        char const c = json[at];
        if (is_in_string || c == '"') {
            is_in_string = is_in_string != (c == '"');
            at += c == '\\' ? 1 : 0;
        } else if (c == '\n') {
            line = at + 1;
        } else if (c == '[' || c == '{' || c == ']' || c == '}') {
            depth += c == '[' || c == '{' ? 1 : -1;
        } else if (c == ' ' && at > line + min_line && json[at - 1] == ',' &&
                   (gap <= line || depth <= gap_depth)) {
            gap = at;
            gap_depth = depth;
        }
        if (at >= line + max_line && gap > line) {
            json.replace(gap, 1, continuation);
            at = line = gap + 1;
            depth = gap_depth;
            is_in_string = false;
        }
    }
    return json;
}

/// Returns the tables with which the runtime serialises messages, creates actors and stores grains.
std::string tables_text(cpp::Unit const& unit)
{
    std::string text;
    if (!unit.types_elsewhere) {
        for (cpp::DataType const& type : unit.types) {
            text += wire_text(type) + settings_text(type);
        }
    }
    std::string instances;
    std::string schemas;
    auto const add_schema = [&](auto const& grain) {
        std::string const stored =
            grain.revision == "1" && grain.stored_types.empty()
                ? ""
                : ",\n    " + filled_list_text(grain.revision + ", {", grain.stored_types, "}", 4);
        schemas += "\n" + render("grain_schema.cpp.in",
                                 {{"grain", grain.name},
                                  {"name", grain.stored_name},
                                  {"schema", wrap_json(join_json_rows(grain.schema))},
                                  {"stored", stored}});
    };
    for (cpp::Actor const& actor : unit.actors) {
        if (actor.is_opaque()) {
            instances += (instances.empty() ? "" : "\n") + actor_traits_text(actor) +
                         actor_table_text(actor) + api_table_text(actor);
        }
        if (!actor.schema.empty()) {
            add_schema(actor);
        }
    }
    std::ranges::for_each(unit.imported_schemas, add_schema);
    text += (text.empty() || instances.empty() ? "" : "\n") + instances;
    if (!schemas.empty()) {
        text += fmt::format("{0}namespace {1}::janus_schemas {{\n{2}\n"
                            "}}  // namespace {1}::janus_schemas\n",
                            text.empty() ? "" : "\n", unit.name_space, schemas);
    }
    return text;
}

// -- The whole file

/// Returns the anonymous structs that the header lacks, and the frames of workflows. Each type
/// begins with a blank line.
std::string private_types_text(cpp::Unit const& unit, HeaderText const& header)
{
    std::string text;
    for (cpp::DataType const& type : unit.anonymous_structs) {
        if (std::ranges::count(header.parts.parts, type.name, &HeaderPart::name) == 0) {
            text += "\n" + anonymous_struct_text(type);
        }
    }
    for (cpp::DataType const& type : unit.types) {
        if (type.is_frame && type.name_space == unit.name_space) {
            text += "\n" + standalone_type_text(type);
        }
    }
    return text;
}

/// Returns the prototypes and the variables that the header lacks. Each list begins with a blank
/// line.
std::string private_declarations_text(cpp::Unit const& unit)
{
    std::string prototypes;
    for (cpp::Function const& function : unit.functions) {
        if (function.declared && function.is_private) {
            prototypes += signature_text(function, /*definition=*/false, ";", 0);
        }
    }
    std::string variables;
    for (cpp::Global const& global : unit.globals) {
        if (global.is_private) {
            // Without `inline`, C++ would warn about an unused constant.
            std::string const kind = global.constant ? "inline constexpr " : "constinit ";
            variables += lines_text(global.doc) +
                         member_text(kind + global.type, global.name, &global.value, 0);
        }
    }
    return (prototypes.empty() ? "" : "\n") + prototypes + (variables.empty() ? "" : "\n") +
           variables;
}

std::string source_head(std::string includes, cpp::Unit const& unit, std::string_view version)
{
    for (std::string const& include : unit.source_includes) {
        includes += fmt::format("#include <{}.jan.hpp>\n", include);
    }
    return render("source.cpp.in", {{"version", std::string(version)},
                                    {"source", unit.module_path + ".jan"},
                                    {"header", unit.module_path + ".jan.hpp"},
                                    {"includes", includes}});
}

std::string header_lines_text(cpp::Unit const& unit, std::string const& source_name,
                              std::vector<MarkedLine> const& lines)
{
    constexpr std::size_t max_columns = 90; // leaves space for the indentation
    std::string pairs;
    std::size_t columns = 0;
    for (MarkedLine const& line : lines) {
        std::string const one = fmt::format("{{{}, {}}},", line.header, line.source);
        bool const fits = columns + one.size() < max_columns;
        if (!pairs.empty()) {
            pairs += fits ? " " : "\n";
        }
        columns = fits ? columns + one.size() + 1 : one.size();
        pairs += one;
    }
    return render("header_lines.cpp.in",
                  {{"namespace", unit.name_space},
                   {"header", lowering::quoted(unit.module_path + ".jan.hpp")},
                   {"source", lowering::quoted(source_name)},
                   {"lines", pairs}});
}

std::string source_text_with(std::string const& includes, cpp::Unit const& unit,
                             source::SourceSet const& sources, LineNames const& lines,
                             HeaderText const& header, std::string_view version,
                             std::string const& tables)
{
    std::string const source_name = lines.enabled ? lines.source : unit.module_path + ".jan";
    Writer writer(sources, lines);
    writer.text(source_head(includes, unit, version));
    for (cpp::Lines const* const comments : {&unit.doc, &unit.opening_comments}) {
        writer.text(comments->empty() ? "" : "\n" + lines_text(*comments));
    }
    writer.text(header_comments_text(unit) + private_types_text(unit, header));
    writer.text("\nnamespace " + unit.name_space + " {\n" + private_declarations_text(unit));
    for (cpp::Definition const& definition : unit.definitions) {
        switch (definition.kind) {
        case cpp::Definition::Kind::function:
            define(writer, unit.functions[definition.index]);
            break;
        case cpp::Definition::Kind::actor:
            define(writer, unit.actors[definition.index]);
            break;
        case cpp::Definition::Kind::supervisor:
            define(writer, unit.supervisors[definition.index]);
            break;
        }
    }
    if (!unit.closing_comments.empty()) {
        writer.text("\n" + lines_text(unit.closing_comments));
    }
    writer.text("\n}  // namespace " + unit.name_space + "\n");
    if (!tables.empty()) {
        writer.text("\n" + tables);
    }
    std::string const module_variables = module_variables_text(unit);
    if (!module_variables.empty()) {
        writer.text("\n" + module_variables);
    }
    if (!header.lines.empty()) {
        writer.text("\n" + header_lines_text(unit, source_name, header.lines));
    }
    if (!unit.not_simulable.empty()) {
        writer.text("\n" + not_simulable_text(unit));
    }
    if (!unit.tests.empty()) {
        writer.text("\n" + tests_text(unit, source_name));
    }
    if (unit.runs_tests) {
        writer.text("\n" + render("main_tests.cpp.in",
                                  {{"program", unit.program_name},
                                   {"main", unit.main.empty() ? "" : ", &" + unit.main}}));
    } else if (!unit.main.empty()) {
        std::string const readiness =
            unit.readiness.empty() ? "" : ",\n        janus::Readiness::" + unit.readiness;
        writer.text("\n" + render("main.cpp.in",
                                  {{"program", unit.program_name},
                                   {"main", unit.main},
                                   {"store", unit.needs_named_store
                                                 ? "\n    janus::detail::needs_named_store = true;"
                                                 : ""},
                                   {"readiness", readiness}}));
    }
    define_extern_wrappers(writer, unit);
    writer.checks(unit.checks);
    return writer.take();
}

} // namespace

void define_members(Writer& writer, cpp::Actor const& actor)
{
    if (actor.step_table) {
        writer.text("\n" + step_table_text(actor));
    }
    if (!actor.loop.empty()) {
        writer.text("\n" + actor_run_text(actor));
    }
    for (cpp::Function const& hook : actor.hooks) {
        define(writer, hook);
    }
    for (cpp::Function const& function : actor.functions) {
        define(writer, function);
    }
}

UnitText emit(cpp::Unit const& unit, source::SourceSet const& sources, LineNames const& lines,
              std::string_view version, Build build)
{
    HeaderText header = header_text(unit, sources, lines, version, build);
    std::string const tables = tables_text(unit);
    std::string source = source_text_with("", unit, sources, lines, header, version, tables);
    // Inserting the includes would shift the `#line` directives, so the file is printed again.
    if (std::string const includes = runtime_includes(unit, source, header.text);
        !includes.empty()) {
        source = source_text_with(includes, unit, sources, lines, header, version, tables);
    }
    return {std::move(header), std::move(source)};
}

} // namespace janus::emit
