#include "emit/class_text.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "emit/code_text.hpp"
#include "emit/template_engine.hpp"
#include "emit/type_text.hpp"

namespace janus::emit {

namespace cpp = lowering::cpp;

namespace {

// -- Members of a class

// Members are printed without their indentation, which the class adds.
constexpr std::size_t member_width = line_width - 4;

std::string constructor_text(std::string const& name, std::vector<cpp::Parameter> const& parameters,
                             std::vector<cpp::Field> const& members)
{
    if (parameters.empty()) {
        return {};
    }
    std::vector<std::string> items;
    for (cpp::Parameter const& parameter : parameters) {
        items.push_back(parameter_text(parameter));
    }
    std::string initials;
    for (cpp::Field const& member : members) {
        initials += fmt::format("{}{}({})", initials.empty() ? "" : ", ", member.name,
                                expression_text(*member.initial));
    }
    std::string const head = fmt::format("{}{}(", parameters.size() == 1 ? "explicit " : "", name);
    std::string text = list_text(head, items, ")", 4);
    bool const is_one_line = text.find('\n') + 1 == text.size();
    constexpr std::size_t padding = 10; // for " : " and " {}", with some columns to spare
    bool const fits = is_one_line && text.find('\n') + initials.size() + padding < member_width;
    if (fits) {
        text.pop_back();
        return text + " : " + initials + " {}\n";
    }
    std::string const line = "    : " + initials;
    std::string const whole = line + " {}";
    return text + (whole.size() <= member_width ? whole + "\n" : line + "\n{\n}\n");
}

std::string members_text(std::vector<cpp::Field> const& constants,
                         std::vector<cpp::Field> const& state)
{
    std::string text;
    for (cpp::Field const& member : constants) {
        text += member_text(member.type, member.name, nullptr, 4);
    }
    for (cpp::Field const& member : state) {
        text +=
            lines_text(member.doc) +
            member_text(member.type, member.name, member.initial ? &*member.initial : nullptr, 4);
    }
    return text;
}

std::string prototypes_text(std::vector<cpp::Function> const& functions)
{
    std::string text;
    for (cpp::Function const& function : functions) {
        text += optional_line(function.template_head) +
                signature_text(function, /*definition=*/false, ";", 4);
    }
    return text;
}

std::string class_text(std::string const& name, std::string const& base, std::string const& open,
                       std::string const& hidden)
{
    Fields fields{{"name", name}, {"base", base}, {"public", open}};
    if (hidden.empty()) {
        return render("class_public.hpp.in", fields);
    }
    fields.emplace_back("private", hidden);
    return render("class.hpp.in", fields);
}

/// Joins two groups of members with a blank line.
std::string joined_groups(std::string const& first, std::string const& second)
{
    return first + (first.empty() || second.empty() ? "" : "\n") + second;
}

// -- Members of `actor_traits`

/// Declares a constant of a traits class, unless `value` is empty.
std::string constant_text(std::string_view type, std::string_view name, std::string const& value)
{
    return value.empty() ? "" : fmt::format("static constexpr {} {} = {};\n", type, name, value);
}

/// Declares a `bool` of a traits class if it is true, because false is the default.
std::string flag_text(std::string_view name, bool is_set)
{
    return constant_text("bool", name, is_set ? "true" : "");
}

/// Returns a declaration like `static constexpr std::array<std::string_view, 1> name{"a"};`, or
/// an empty string if there are no names.
std::string names_text(std::string const& name, std::vector<std::string> const& names)
{
    if (names.empty()) {
        return {};
    }
    std::vector<std::string> items;
    for (std::string const& one : names) {
        items.push_back(fmt::format("\"{}\"", one));
    }
    return filled_list_text(
        fmt::format("static constexpr std::array<std::string_view, {}> {}{{", items.size(), name),
        items, "};", 4);
}

/// Returns the declaration of an alias in a class.
std::string alias_text(std::string const& name, std::string const& type)
{
    if (fmt::formatted_size("using {} = {};", name, type) <= member_width) {
        return fmt::format("using {} = {};\n", name, type);
    }
    std::size_t const opening = type.find('<');
    if (fmt::formatted_size("    {};", type) <= member_width || !type.ends_with('>')) {
        return fmt::format("using {} =\n    {};\n", name, type);
    }
    // The type is too long for a line of its own, so it is split between its template arguments.
    std::vector<std::string> arguments(1);
    int depth = 0;
    for (char const c : type.substr(opening + 1, type.size() - opening - 2)) {
        depth += c == '<' || c == '(' ? 1 : c == '>' || c == ')' ? -1 : 0;
        if (c == ',' && depth == 0) {
            arguments.emplace_back();
        } else if (c != ' ' || !arguments.back().empty()) {
            arguments.back() += c;
        }
    }
    return list_text(fmt::format("using {} = {}", name, type.substr(0, opening + 1)), arguments,
                     ">;", 4);
}

/// Returns a literal like `"shop.Cart"`. A generic grain adds its type arguments.
std::string stored_name_text(cpp::Actor const& actor)
{
    std::string const& arguments = actor.template_arguments; // "<T>"
    return actor.grain && !arguments.empty() ? fmt::format("janus::generic_name<\"{}\", {}",
                                                           actor.stored_name, arguments.substr(1))
                                             : fmt::format("\"{}\"", actor.stored_name);
}

/// Returns the traits that the users of the class need.
std::string interface_traits(cpp::Actor const& actor)
{
    std::string facts = alias_text("message", actor.traits_message) +
                        constant_text("std::string_view", "name", stored_name_text(actor));
    std::string const parameters = fmt::format("std::tuple<{}>", actor.parameter_types);
    if (actor.grain) {
        return facts + alias_text("key", parameters);
    }
    if (actor.is_opaque() || !actor.signature.empty()) {
        facts += alias_text("parameters", parameters);
    }
    if (!actor.signature.empty()) {
        std::string const signature =
            actor.template_arguments.empty()
                ? fmt::format("\"{}\"", actor.signature)
                : fmt::format("janus::generic_name<\"{}\", {}", actor.signature,
                              actor.template_arguments.substr(1));
        facts += constant_text("std::string_view", "signature", signature);
    }
    return facts + names_text("requires_capabilities", actor.capabilities);
}

std::string grain_traits(cpp::Actor const& actor)
{
    if (!actor.grain) {
        return {};
    }
    bool const is_workflow = !actor.workflow.empty();
    std::string facts = flag_text("hibernates", !is_workflow);
    facts += names_text("requires_capabilities", actor.capabilities);
    if (!actor.secret_key.empty()) {
        facts += list_text("static constexpr bool secret_key[]{", actor.secret_key, "};", 4);
    }
    // The first revision is the default. A view names it, but a workflow inherits the name.
    if (actor.revision != "1" || (actor.view && !is_workflow)) {
        facts += constant_text("std::uint32_t", "revision", actor.revision);
    }
    if (!actor.persist.empty()) {
        facts += fmt::format("static constexpr janus::Persist persist = janus::Persist::{};\n",
                             actor.persist);
    }
    facts += constant_text("std::int64_t", "persist_interval_ms", actor.persist_interval_ms);
    if (actor.refuses_unknown) {
        facts += "static constexpr janus::Unknown evolve = janus::Unknown::refuse;\n";
    }
    if (!actor.durable) {
        facts += "static constexpr bool durable = false;\n";
    }
    return facts;
}

std::string post_traits(cpp::Actor const& actor)
{
    std::string facts = actor.workflow.empty() ? flag_text("posts", actor.posts)
                                               : alias_text("workflow", actor.workflow);
    if (!actor.returned.empty()) {
        facts += fmt::format("using returned = {};\n", actor.returned);
    }
    facts += constant_text("std::uint32_t", "max_post_attempts", actor.max_post_attempts);
    facts += flag_text("droppable", actor.is_droppable);
    facts += constant_text("std::int64_t", "key_retention_ms", actor.key_retention_ms);
    return facts;
}

std::string view_traits(cpp::Actor const& actor)
{
    if (!actor.view) {
        return {};
    }
    cpp::View const& view = *actor.view;
    std::string facts =
        list_text("static constexpr janus::ViewColumn columns[]{", view.columns, "};", 4);
    if (!view.indexes.empty()) {
        facts += list_text("static constexpr janus::ViewIndex indexes[]{", view.indexes, "};", 4);
    }
    bool const has_indexes = !view.indexes.empty() || !actor.workflow.empty();
    return facts +
           fmt::format(
               "static constexpr janus::GrainView view{{name, \"{}\", revision, columns{}}};\n",
               view.name, has_indexes ? ", indexes" : "");
}

std::string api_traits(cpp::Actor const& actor)
{
    if (!actor.api) {
        return {};
    }
    cpp::Api const& api = *actor.api;
    return fmt::format("static constexpr std::string_view api_name = \"{}\";\n", api.name) +
           names_text("exposed_calls", api.calls) + names_text("exposed_views", api.views) +
           names_text("exposed_inputs", api.inputs) + names_text("exposed_reads", api.reads) +
           constant_text("std::int64_t", "tick_ms", api.tick_ms) +
           constant_text("std::int64_t", "grace_ms", api.grace_ms) +
           flag_text("reads_viewers", api.reads_viewers) +
           (api.error_fields.empty()
                ? ""
                : list_text("using error_fields = std::tuple<", api.error_fields, ">;", 4));
}

// -- Parts of an actor's class

std::string inbox_parameter(cpp::Actor const& actor)
{
    return fmt::format("janus::Mailbox<{}>& {}", actor.message, actor.inbox);
}

/// Returns `janus_view`, through which the runtime runs the arm of a view outside any message.
std::string view_entry_text(cpp::Actor const& actor)
{
    auto const handle = std::ranges::find(actor.functions, "handle", &cpp::Function::name);
    return fmt::format("{} janus_view({}& message) {{ return handle(message{}); }}\n",
                       handle->result, actor.message, handle->parameters.size() > 1 ? ", {}" : "");
}

/// Returns the statements that pass the session fields to an archive.
std::string session_fields(std::vector<cpp::Field> state)
{
    std::erase_if(state, [](cpp::Field const& field) { return !field.session; });
    for (cpp::Field& field : state) {
        field.stored = true;
    }
    return stored_text(state);
}

/// Returns a line break and a row of a step table, in lines that are as full as possible. A line
/// breaks between initialisers, and inside one only if that is too long by itself.
std::string table_row_text(cpp::StepTable::Initialisers const& row)
{
    constexpr std::size_t max_columns = 96; // leaves space for the braces that close the table
    std::string const next_line = "\n         ";
    std::string text = "\n        {";
    auto const fits = [&](std::size_t size) {
        return text.size() - text.rfind('\n') + size <= max_columns;
    };
    for (std::string_view rest : row) {
        if (!text.ends_with('{')) {
            text += fits(rest.size() + 1) ? ", " : "," + next_line;
        }
        // Each element of a list begins with a quote, perhaps after a brace.
        for (std::size_t end = 0; !rest.empty(); rest.remove_prefix(end)) {
            end = std::min({rest.find(", \"", 1), rest.find(", {\"", 1), rest.size()});
            text += fits(end) || !rest.starts_with(',')
                        ? std::string(rest.substr(0, end))
                        : fmt::format(",{}    {}", next_line, rest.substr(2, end - 2));
        }
    }
    return text + "}";
}

/// Returns `serialize`, or nothing if the class needs none or inherits it.
std::string state_text(cpp::Actor const& actor)
{
    if (actor.base.empty()) {
        return actor.durable ? serialize_text(stored_text(actor.state), 4) : "";
    }
    std::vector<std::string> arguments = archived_fields(actor.state);
    if (arguments.empty()) {
        return {};
    }
    arguments.insert(arguments.begin(), "archive");
    return serialize_text(list_text("janus_serialize(", arguments, ");", 8), 4);
}

/// Returns the base clause that follows `head`. It begins a new line if it does not fit.
std::string base_text(std::string const& head, std::string const& base)
{
    if (base.empty()) {
        return {};
    }
    bool const fits = fmt::formatted_size("{} : {} {{", head, base) <= line_width;
    return (fits ? " : " : "\n    : ") + base;
}

/// Returns the specialisation of `janus::actor_traits` that has these members.
std::string traits_text(cpp::Actor const& actor, std::string const& facts)
{
    std::string const head =
        fmt::format("{} struct janus::actor_traits<{}{}>",
                    actor.template_head.empty() ? "template <>" : actor.template_head,
                    actor.qualified, actor.template_arguments);
    std::vector<std::string> bases;
    if (actor.is_opaque()) {
        bases.push_back(fmt::format("janus::actor_interface<{}>", actor.qualified));
    }
    if (!actor.workflow.empty()) {
        bases.emplace_back("janus::WorkflowTraits");
    }
    std::string const base = base_text(head, fmt::format("{}", fmt::join(bases, ", ")));
    return facts.empty()
               ? fmt::format("{}{} {{}};\n", head, base)
               : render("actor_traits.hpp.in", {{"head", head}, {"base", base}, {"facts", facts}});
}

} // namespace

// -- Actors and grains

std::string actor_class_text(cpp::Actor const& actor)
{
    std::string open;
    if (!actor.aliased_message.empty()) {
        open = optional_line(alias_text(actor.message, actor.aliased_message));
    }
    open += optional_line(constructor_text(actor.name, actor.parameters, actor.constants));
    if (!actor.loop.empty()) {
        open += list_text("janus::Behaviour run(", {inbox_parameter(actor)}, ");", 4);
    }
    for (cpp::Function const& hook : actor.hooks) {
        open += signature_text(hook, /*definition=*/false, ";", 4);
    }
    open += actor.step_table ? "static janus::WorkflowTable const janus_steps;\n" : "";
    std::string const state = state_text(actor);
    open = std::ranges::count(state, '\n') > 1 ? joined_groups(open, state) : open + state;
    if (std::string const fields = session_fields(actor.state); !fields.empty()) {
        open += "\n" + render("session.hpp.in", {{"fields", fields}});
    }
    if (actor.view && !actor.view->members.empty()) {
        open += "\n" + list_text("void janus_columns(auto& archive) const { archive(",
                                 actor.view->members, "); }", 4);
    }
    if (actor.api && !actor.api->views.empty()) {
        open += view_entry_text(actor);
    }
    std::string const functions = prototypes_text(actor.functions);
    std::string const members = members_text(actor.constants, actor.state);
    std::string const head = optional_line(actor.template_head);
    std::string const base =
        base_text("class " + actor.name, actor.base.empty() ? "" : "public " + actor.base);
    return head + class_text(actor.name, base, open, joined_groups(functions, members));
}

std::string step_table_text(cpp::Actor const& actor)
{
    cpp::StepTable const& table = *actor.step_table;
    std::string text = fmt::format("janus::WorkflowTable const {}::janus_steps{{.hash = {}",
                                   actor.name, table.hash);
    for (auto const& [member, rows] :
         {std::pair{"steps", &table.steps}, {"deferred", &table.deferred}}) {
        std::vector<std::string> flat;
        std::string lines;
        for (cpp::StepTable::Initialisers const& row : *rows) {
            flat.push_back(fmt::format("{{{}}}", fmt::join(row, ", ")));
            lines += (lines.empty() ? "" : ",") + table_row_text(row);
        }
        std::string const line = fmt::format("    .{} = {{{}}}", member, fmt::join(flat, ", "));
        if (!rows->empty()) {
            text += (line + "};").size() <= line_width
                        ? ",\n" + line
                        : fmt::format(",\n    .{} = {{{}}}", member, lines);
        }
    }
    std::string const head = fmt::format("enum class {} {{", table.position_type);
    std::string const line = fmt::format("{} {} }};", head, fmt::join(table.positions, ", "));
    bool const fits = line.size() <= line_width;
    return text + "};\n" + (fits ? line + "\n" : filled_list_text(head, table.positions, "};", 0));
}

std::string actor_table_text(cpp::Actor const& actor)
{
    return fmt::format("template struct janus::{}_table<{}>;\n", actor.grain ? "grain" : "actor",
                       actor.qualified);
}

std::string api_table_text(cpp::Actor const& actor)
{
    return actor.api ? fmt::format("template struct janus::api_table<{}>;\n", actor.qualified) : "";
}

std::string actor_traits_text(cpp::Actor const& actor)
{
    std::string facts = actor.is_opaque() ? "" : interface_traits(actor);
    facts += grain_traits(actor) + post_traits(actor) + view_traits(actor) + api_traits(actor);
    if (!actor.mailbox.empty()) {
        facts +=
            list_text("static constexpr janus::MailboxOptions mailbox{", actor.mailbox, "};", 4);
    }
    facts += constant_text("std::uint32_t", "reductions", actor.reductions);
    facts += flag_text("shares_variables", actor.shares_variables);
    if (!actor.pledges.empty()) {
        facts += list_text("static constexpr janus::Pledge pledge{", actor.pledges, "};", 4);
    }
    facts += names_text("reentrant", actor.reentrant);
    facts += names_text("atomic", actor.atomic);
    facts += flag_text("has_tables", actor.has_tables);
    facts += flag_text("has_transient_state", actor.has_transient_state);
    facts += flag_text("initial_state_varies", actor.initial_state_varies);
    facts += flag_text("upgraded_state_varies", actor.upgraded_state_varies);
    facts += flag_text("is_movable", actor.is_movable);
    facts += flag_text("is_pinned", actor.is_pinned);
    facts += names_text("writing_messages", actor.writing_messages);
    facts += names_text("repeatable_messages", actor.repeatable_messages);
    facts += constant_text("std::int64_t", "idle_timeout_ms", actor.idle_timeout_ms);
    facts += constant_text("std::int64_t", "expiry_ms", actor.expiry_ms);
    return traits_text(actor, facts);
}

std::string actor_interface_text(cpp::Actor const& actor)
{
    return render(
        "actor_traits.hpp.in",
        {{"head", fmt::format("template <> struct janus::actor_interface<{}>", actor.qualified)},
         {"base", ""},
         {"facts", interface_traits(actor)}});
}

std::string actor_run_text(cpp::Actor const& actor)
{
    std::string const head =
        fmt::format("janus::Behaviour {}{}::run(", actor.name, actor.template_arguments);
    return render("actor_run.cpp.in",
                  {{"template", actor.template_head},
                   {"signature", list_text(head, {inbox_parameter(actor)}, ")", 0)},
                   {"loop", body_text(actor.loop)}});
}

// -- Supervisors

std::string supervisor_class_text(cpp::Supervisor const& supervisor)
{
    std::string open = optional_line(
        constructor_text(supervisor.name, supervisor.parameters, supervisor.constants));
    for (cpp::Function const& function : supervisor.overrides) {
        std::string signature = signature_text(function, /*definition=*/false, "", 4);
        signature.pop_back();
        Lines const body = body_lines(function.body);
        std::size_t const braces = std::string_view(" {  }").size();
        bool const fits = body.count() == 1 && !body.has_comment(0) &&
                          signature.size() + body.size(0) + braces <= member_width;
        open += signature + (fits ? " { " : "\n{\n");
        for (std::size_t line = 0; line < body.count(); ++line) {
            open += fits ? "" : "    ";
            body.copy(line, open);
            open += fits ? "" : "\n";
        }
        open += fits ? " }\n" : "}\n";
    }
    open += "janus::List<janus::ChildSpec> children() const override;\n";
    std::string const functions = prototypes_text(supervisor.functions);
    std::string const members = members_text(supervisor.constants, {});
    return class_text(supervisor.name, " final : public janus::Supervisor", open,
                      joined_groups(functions, members));
}

std::string supervisor_traits_text(cpp::Supervisor const& supervisor)
{
    return render("supervisor_traits.hpp.in",
                  {{"type", supervisor.qualified}, {"name", supervisor.stored_name}});
}

std::string supervisor_children_text(cpp::Supervisor const& supervisor)
{
    std::string children;
    for (cpp::ListedChild const& child : supervisor.listed) {
        children += lines_text(child.comments);
        std::string text = wrapped_text("", child.value, ",", 8);
        if (!child.trailing.empty()) {
            text.pop_back();
            text += fmt::format("  {}\n", child.trailing);
        }
        children += text;
    }
    return render("supervisor_children.cpp.in", {{"name", supervisor.name},
                                                 {"before", body_text(supervisor.children.body)},
                                                 {"children", children}});
}

} // namespace janus::emit
