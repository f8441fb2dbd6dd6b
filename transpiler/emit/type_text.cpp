#include "emit/type_text.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "emit/code_text.hpp"
#include "emit/template_engine.hpp"
#include "lowering/values/literals.hpp"

namespace janus::emit {

namespace cpp = lowering::cpp;

// -- Traits

namespace {

std::string arguments_text(cpp::Function const& method, std::string first)
{
    for (cpp::Parameter const& parameter : method.parameters) {
        first += (first.empty() ? "" : ", ") + parameter.name;
    }
    return first;
}

/// Returns a member function whose body returns `value`.
std::string function_text(std::string const& signature, std::string const& value)
{
    return fmt::format("{}    {{\n        return {};\n    }}\n", signature, value);
}

/// Returns the virtual function behind a method, whose own name belongs to the static function.
cpp::Function member_of(cpp::Function const& method)
{
    cpp::Function member = method;
    member.name += "_";
    return member;
}

/// Returns the abstract class behind `&dyn Trait`, with a static function for each method.
std::string trait_text(cpp::DataType const& trait)
{
    std::string text = optional_line(trait.template_head);
    text += fmt::format(
        "struct {} {{\n    template <class {}> struct Of;\n\n    virtual ~{}() = default;\n",
        trait.name, trait.held, trait.name);
    for (cpp::Function const& method : trait.methods) {
        cpp::Function member = member_of(method);
        member.result = "virtual " + member.result;
        member.suffix = " = 0";
        text += "    " + signature_text(member, /*definition=*/false, ";", 4);
    }
    for (cpp::Function const& method : trait.methods) {
        cpp::Function call = method;
        call.result = "static " + call.result;
        call.parameters.insert(call.parameters.begin(),
                               {fmt::format("janus::Dyn<{}> const&", trait.name), "self"});
        text +=
            function_text("\n    " + signature_text(call, /*definition=*/false, "", 4),
                          fmt::format("self->{}_({})", method.name, arguments_text(method, "")));
    }
    return text + "};\n";
}

} // namespace

std::string trait_object_text(cpp::DataType const& trait)
{
    std::string const head = optional_line(trait.template_head);
    std::string const name = trait.name + trait.template_arguments;
    std::string text =
        fmt::format("{}template <class {}> struct {}::Of final : {} {{\n    explicit "
                    "Of(std::shared_ptr<{}> held) : object(std::move(held)) {{}}\n",
                    head, trait.held, name, name, trait.held);
    for (std::size_t at = 0; at < trait.methods.size(); ++at) {
        cpp::Function const& method = trait.methods[at];
        cpp::Function member = member_of(method);
        member.suffix = " override";
        text += function_text("    " + signature_text(member, /*definition=*/false, "", 4),
                              fmt::format("{}::{}({})", trait.method_impls[at], method.name,
                                          arguments_text(method, "*object")));
    }
    return text + "\n    std::shared_ptr<" + trait.held + "> object;\n};\n";
}

// -- Data types

namespace {

constexpr std::size_t max_columns = 100;

std::string fields_text(std::vector<cpp::Field> const& fields)
{
    std::string text;
    for (cpp::Field const& field : fields) {
        text += member_text(field.type, field.name, field.initial ? &*field.initial : nullptr, 8);
    }
    return text;
}

/// Declares the functions that compute the defaults of fields.
std::string default_functions_text(std::vector<cpp::Field> const& fields)
{
    std::string text;
    for (cpp::Field const& field : fields) {
        if (!field.default_function.empty()) {
            text += fmt::format("static {} {}();\n", field.type, field.default_function);
        }
    }
    return text;
}

bool is_comparable(std::vector<cpp::Field> const& fields)
{
    return std::ranges::none_of(fields, [](cpp::Field const& field) {
        return field.type.find("janus::Function<") != std::string::npos;
    });
}

std::string equality_text(std::string const& name, bool comparable)
{
    return comparable
               ? fmt::format("friend bool operator==({0} const&, {0} const&) = default;", name)
               : "";
}

/// Returns `name` with enough underscores that a parameter of that name hides no field.
std::string name_unused_by_fields(std::string name, std::vector<cpp::Field> const& fields)
{
    while (std::ranges::count(fields, name, &cpp::Field::name) != 0) {
        name += '_';
    }
    return name;
}

/// Returns `==` as a template, which C++ checks only where it is used and all types are complete.
std::string late_equality_text(std::string const& name, std::vector<cpp::Field> const& fields)
{
    std::string const left = name_unused_by_fields("left", fields);
    std::string const right = name_unused_by_fields("right", fields);
    std::string equal;
    for (cpp::Field const& field : fields) {
        equal += fmt::format("{}{}.{} == {}.{}", equal.empty() ? "" : " && ", left, field.name,
                             right, field.name);
    }
    return fmt::format("template <std::same_as<{}> Same>\nfriend bool operator==(Same const& {}, "
                       "Same const& {})\n{{\n    return {};\n}}",
                       name, left, right, equal);
}

/// Operators declared beside the type are found by argument-dependent lookup.
std::string own_equality_text(std::string const& name, std::vector<cpp::Field> const& fields)
{
    std::string const left = name_unused_by_fields("left", fields);
    std::string const right = name_unused_by_fields("right", fields);
    return fmt::format("template <std::same_as<{}> Same>\nfriend bool operator==(Same const& {}, "
                       "Same const& {})\n{{\n    return janus_equal({}, {});\n}}",
                       name, left, right, left, right);
}

std::string equality_text(std::string const& name, std::vector<cpp::Field> const& fields,
                          bool defers_equality)
{
    if (defers_equality && !fields.empty() && is_comparable(fields)) {
        return late_equality_text(name, fields);
    }
    return equality_text(name, is_comparable(fields));
}

bool has_recursive_field(std::vector<cpp::Field> const& fields)
{
    return std::ranges::any_of(fields, &cpp::Field::is_recursive);
}

/// Returns the member that makes the library check the stack when it walks through a value.
std::string recursion_marker(bool is_recursive)
{
    return is_recursive ? "using janus_recursive = void;\n" : "";
}

/// Returns the struct of a type or a case, whose members are at column `indent`.
std::string record_text(std::string const& name, std::string const& head,
                        std::vector<cpp::Field> const& fields, std::string equality,
                        std::string const& more, std::size_t indent)
{
    std::string const stored = stored_text(fields);
    return render(stored.empty() ? "struct_empty.hpp.in" : "struct.hpp.in",
                  {{"template", head},
                   {"name", name},
                   {"fields", fields_text(fields) + more},
                   {"equality", recursion_marker(has_recursive_field(fields)) +
                                    default_functions_text(fields) + equality},
                   {"serialize", serialize_text(stored, indent)}});
}

std::string current_settings_text(cpp::DataType const& type)
{
    return type.settings
               ? fmt::format("\n/// Returns the settings of the caller's node.\nstatic {} "
                             "const& current(std::source_location = "
                             "std::source_location::current());\n",
                             type.name)
               : "";
}

std::vector<std::string> case_names(cpp::DataType const& type)
{
    std::vector<std::string> names;
    for (cpp::Case const& one : type.cases) {
        names.push_back(one.name);
    }
    return names;
}

/// Returns the member from which `janus::reply_field` learns the reply field of a case.
std::string reply_member(cpp::Case const& one)
{
    if (one.reply_field.empty()) {
        return {};
    }
    return fmt::format("static constexpr auto reply_pointer = &{}::{};\n", one.name,
                       one.reply_field);
}

/// Returns the declarator of the variant. If the first case has field defaults, the variant needs
/// an explicit initialiser, because it cannot see them while the enclosing class is incomplete.
std::string first_case_text(cpp::DataType const& type)
{
    bool const begins_with_defaults =
        !type.cases.empty() &&
        std::ranges::any_of(type.cases[0].fields,
                            [](cpp::Field const& field) { return field.initial.has_value(); });
    return begins_with_defaults ? " value = " + type.cases[0].name + "{};" : " value;";
}

/// Returns the definition of an enum whose head is at column `indent`.
std::string enumerators_text(std::string const& head, std::vector<std::string> const& items,
                             std::size_t indent)
{
    std::string const line = fmt::format("{} {{ {} }};", head, fmt::join(items, ", "));
    return indent + line.size() <= max_columns
               ? line + "\n"
               : list_text(head + " {", items, ",", indent) + "};\n";
}

std::string sum_text(cpp::DataType const& type)
{
    std::string cases;
    bool comparable = true;
    bool is_recursive = false;
    for (cpp::Case const& one : type.cases) {
        cases += record_text(one.name, {}, one.fields,
                             equality_text(one.name, one.fields, type.defers_equality),
                             reply_member(one), 8);
        comparable = comparable && is_comparable(one.fields);
        is_recursive = is_recursive || has_recursive_field(one.fields);
    }
    std::string const equality = type.has_custom_equality ? own_equality_text(type.name, {})
                                                          : equality_text(type.name, comparable);
    return render(
        "sum.hpp.in",
        {{"template", type.template_head},
         {"name", type.name},
         {"cases", cases},
         {"enumeration", enumerators_text("enum class Case : std::uint8_t", case_names(type), 4)},
         {"value",
          filled_list_text("janus::Variant<", case_names(type), ">" + first_case_text(type), 4)},
         {"equality", recursion_marker(is_recursive) + equality}});
}

std::string enum_text(cpp::DataType const& type)
{
    std::vector<std::string> items;
    bool wide = false;
    for (cpp::Case const& one : type.cases) {
        items.push_back(fmt::format("{} = {}", one.name, one.number));
        wide = wide || one.number.size() > 9; // Any number of nine digits fits in 32 bits.
    }
    std::string const number = wide ? "std::int64_t" : "std::int32_t";
    return enumerators_text(fmt::format("enum class {} : {}", type.name, number), items, 0);
}

std::string quoted_name(std::string const& name)
{
    return fmt::format("\"{}\"", name);
}

/// Returns the list of stored case names, or an empty string if each case uses its own name.
std::string stored_cases(cpp::DataType const& type)
{
    std::vector<std::string> items;
    bool differs = false;
    for (cpp::Case const& one : type.cases) {
        items.push_back(quoted_name(one.stored_as.empty() ? one.stored_name : one.stored_as));
        differs = differs || !one.stored_as.empty();
    }
    if (!differs) {
        return {};
    }
    return list_text("static constexpr std::array<std::string_view, " +
                         std::to_string(items.size()) + "> stored_cases{",
                     items, "};", 4);
}

/// Declares the names that `@name` and `@was` give a message.
std::string message_names_fact(cpp::DataType const& type)
{
    std::string facts;
    if (!type.wire_name.empty()) {
        facts += fmt::format("static constexpr std::string_view stored_name = {};\n",
                             quoted_name(type.wire_name));
    }
    std::vector<std::string> items;
    for (std::string const& name : type.former_names) {
        items.push_back(quoted_name(name));
    }
    if (!items.empty()) {
        facts += list_text("static constexpr std::string_view former_names[]{", items, "};", 4);
    }
    return facts;
}

/// Declares `wire`. A generic message also defines it here, because it has no source file.
std::string wire_fact(cpp::DataType const& type)
{
    if (type.template_head.empty()) {
        return "static janus::WireMessage const wire;\n";
    }
    return fmt::format(
        "static inline janus::WireMessage const wire = janus::wire_message<{}{}>();\n",
        type.qualified, type.template_arguments);
}

/// Declares `codec`. A generic error also defines it here.
std::string codec_fact(cpp::DataType const& type)
{
    if (type.template_head.empty()) {
        return "static janus::ErrorCodec const codec;\n";
    }
    return fmt::format("static inline janus::ErrorCodec const codec =\n"
                       "    janus::error_codec<{}{}>({});\n",
                       type.qualified, type.template_arguments, quoted_name(type.codec_name));
}

/// Lists the fields that JSON may leave out.
std::string defaults_fact(cpp::DataType const& type)
{
    std::vector<std::string> names;
    auto const add = [&](std::string const& prefix, std::vector<cpp::Field> const& fields) {
        for (cpp::Field const& field : fields) {
            if (field.has_default) {
                names.push_back(quoted_name(prefix + field.stored_name));
            }
        }
    };
    add("", type.fields);
    for (cpp::Case const& one : type.cases) {
        add(one.stored_name + ".", one.fields);
    }
    return names.empty()
               ? ""
               : list_text("static constexpr std::string_view defaults[]{", names, "};", 4);
}

/// Lists the fields and cases that have another name in JSON.
std::string json_names_fact(cpp::DataType const& type)
{
    std::vector<std::string> names;
    auto const add = [&](std::string const& prefix, auto const& parts) {
        for (auto const& part : parts) {
            if (!part.json_name.empty()) {
                names.push_back(fmt::format("{{{}, {}}}", quoted_name(prefix + part.stored_name),
                                            lowering::quoted(part.json_name)));
            }
        }
    };
    add("", type.fields);
    add("", type.cases);
    for (cpp::Case const& one : type.cases) {
        add(one.stored_name + ".", one.fields);
    }
    return names.empty()
               ? ""
               : list_text("static constexpr janus::RenamedInJson json_names[]{", names, "};", 4);
}

std::string facts_of(cpp::DataType const& type)
{
    std::string facts = type.error ? "static constexpr bool is_error = true;\n" : "";
    if (type.is_plain) {
        facts += "static constexpr bool is_plain = true;\n";
    }
    if (type.kind == cpp::DataKind::structure || type.kind == cpp::DataKind::sum) {
        facts += "static constexpr bool may_skip_defaults = true;\n";
    }
    if (type.flags) {
        facts += "static constexpr bool is_flags = true;\n";
    }
    std::string const count = std::to_string(type.cases.size());
    std::vector<std::string> items;
    if (type.kind == cpp::DataKind::sum) {
        for (cpp::Case const& one : type.cases) {
            items.push_back(quoted_name(one.stored_name));
        }
        facts += filled_list_text(
            fmt::format("static constexpr std::array<std::string_view, {}> cases{{", count), items,
            "};", 4);
    }
    if (type.kind == cpp::DataKind::enumeration) {
        for (cpp::Case const& one : type.cases) {
            items.push_back(fmt::format("{{{}::{}, {}}}", type.qualified, one.name,
                                        quoted_name(one.stored_name)));
        }
        facts +=
            list_text(fmt::format("static constexpr std::array<janus::EnumCase<{}>, {}> cases{{{{",
                                  type.qualified, count),
                      items, "}};", 4);
        facts += type.foreign ? "static constexpr bool is_extern = true;\n" : "";
    }
    facts += stored_cases(type) + message_names_fact(type) + defaults_fact(type);
    // A generic message defines `wire` here, and the definition reads the facts above.
    facts += type.message ? wire_fact(type) : "";
    facts += type.codec_name.empty() ? "" : codec_fact(type);
    if (!type.json_tag.empty()) {
        facts += fmt::format("static constexpr std::string_view json_tag = {};\n",
                             lowering::quoted(type.json_tag));
    }
    return facts + json_names_fact(type);
}

/// Returns what `serialize` passes to its archive for the field, or else an empty string.
std::string archived_field(cpp::Field const& field)
{
    if (!field.stored) {
        return field.local ? fmt::format("janus::local_field({})", field.name) : "";
    }
    char const* const function = field.is_secret           ? "janus::secret_field"
                                 : field.stored_as.empty() ? "boost::make_nvp"
                                                           : "janus::stored_field";
    return fmt::format("{}({}, {}{})", function, quoted_name(field.stored_name), field.name,
                       field.stored_as.empty() ? "" : ", " + quoted_name(field.stored_as));
}

} // namespace

std::vector<std::string> archived_fields(std::vector<cpp::Field> const& fields)
{
    std::vector<std::string> pairs;
    for (cpp::Field const& field : fields) {
        if (std::string pair = archived_field(field); !pair.empty()) {
            pairs.push_back(std::move(pair));
        }
    }
    return pairs;
}

std::string stored_text(std::vector<cpp::Field> const& fields)
{
    std::string text;
    for (cpp::Field const& field : fields) {
        if (field.stored && !field.default_function.empty()) {
            text += fmt::format("janus::offer_default<{}>(archive);\n", field.default_function);
        }
        if (std::string const pair = archived_field(field); !pair.empty()) {
            text += fmt::format("archive & {};\n", pair);
        }
    }
    return text;
}

std::string serialize_text(std::string const& statements, std::size_t indent)
{
    if (statements.empty()) {
        return "void serialize(auto&, unsigned) {}\n";
    }
    std::string const first = statements.substr(0, statements.find('\n'));
    std::string const line = fmt::format("void serialize(auto& archive, unsigned) {{ {} }}", first);
    bool const fits = first.size() + 1 == statements.size() && indent + line.size() <= max_columns;
    return fits ? line + "\n" : render("serialize.hpp.in", {{"stored", statements}});
}

std::string type_text(cpp::DataType const& type)
{
    switch (type.kind) {
    case cpp::DataKind::structure:
        return record_text(type.name, type.template_head, type.fields,
                           type.has_custom_equality
                               ? own_equality_text(type.name, type.fields)
                               : equality_text(type.name, type.fields, type.defers_equality),
                           current_settings_text(type), 4);
    case cpp::DataKind::sum:
        return sum_text(type);
    case cpp::DataKind::enumeration:
        return enum_text(type);
    case cpp::DataKind::unique: {
        std::string const head = optional_line(type.template_head);
        std::string const tag = type.name + "_tag";
        return fmt::format("{}struct {} {{\n    static constexpr std::string_view name = "
                           "{};\n}};\n{}using {} = janus::Unique<{}, {}{}>;\n",
                           head, tag, quoted_name(type.stored_name), head, type.name,
                           type.fields[0].type, tag, type.template_arguments);
    }
    case cpp::DataKind::forward:
        return fmt::format("{}struct {};\n",
                           type.template_head.empty() ? "" : type.template_head + " ", type.name);
    case cpp::DataKind::trait:
        return trait_text(type);
    }
    return {};
}

std::string type_facts_text(cpp::DataType const& type)
{
    bool const named = type.kind == cpp::DataKind::structure || type.kind == cpp::DataKind::sum ||
                       type.kind == cpp::DataKind::enumeration;
    if (!named) {
        return {};
    }
    std::string const head = type.template_head.empty() ? "template <>" : type.template_head;
    return render("type_info.hpp.in", {{"template", head},
                                       {"type", type.qualified + type.template_arguments},
                                       {"name", type.stored_name},
                                       {"facts", facts_of(type)}});
}

std::string standalone_type_text(cpp::DataType const& type)
{
    return fmt::format("namespace {0} {{\n\n{1}\n}}  // namespace {0}\n\n{2}", type.name_space,
                       type_text(type), type_facts_text(type));
}

std::string anonymous_struct_text(cpp::DataType const& type)
{
    return fmt::format("#ifndef JANUS_{0}\n#define JANUS_{0}\n{1}#endif\n", type.name,
                       standalone_type_text(type));
}

std::string settings_text(cpp::DataType const& type)
{
    if (!type.settings) {
        return {};
    }
    std::string fields;
    for (std::size_t at = 0; at < type.fields.size(); ++at) {
        cpp::Field const& field = type.fields[at];
        cpp::Setting const& setting = (*type.settings)[at];
        std::vector<std::string> parts{
            quoted_name(field.stored_name), fmt::format("&{}::{}", type.qualified, field.name),
            lowering::quoted(fmt::format("{}", fmt::join(setting.help, "\n")))};
        if (setting.is_required || field.is_secret) {
            parts.push_back(fmt::format("{{.is_required = {}, .is_secret = {}}}",
                                        setting.is_required, field.is_secret));
        }
        fields += list_text("{", parts, "},", 4);
    }
    return "\n" + render("settings.cpp.in", {{"namespace", type.name_space},
                                             {"type", type.qualified},
                                             {"name", type.name},
                                             {"fields", fields}});
}

std::string wire_text(cpp::DataType const& type)
{
    if (!type.codec_name.empty() && type.template_head.empty()) {
        return render("error_codec.cpp.in",
                      {{"type", type.qualified}, {"name", quoted_name(type.codec_name)}});
    }
    if (!type.message || type.kind != cpp::DataKind::sum || !type.template_head.empty()) {
        return {};
    }
    return render("wire_message.cpp.in", {{"type", type.qualified}});
}

// -- Impls

namespace {

std::string virtual_call_text(cpp::ImplMethod const& method)
{
    cpp::Function signature = method.signature;
    signature.is_static = true;
    std::vector<std::string> arguments;
    for (std::size_t at = 1; at < signature.parameters.size(); ++at) {
        arguments.push_back(signature.parameters[at].name);
    }
    return fmt::format("    {}    {{\n        {} {}->{}({});\n    }}\n",
                       signature_text(signature, /*definition=*/false, "", 4),
                       method.form == cpp::ImplMethod::Form::virtual_call ? "return"
                                                                          : "co_return co_await",
                       signature.parameters[0].name, method.target, fmt::join(arguments, ", "));
}

/// A pointer needs no complete types, and its own type chooses among the overloads of the target.
std::string pointer_text(cpp::ImplMethod const& method)
{
    cpp::Function const& signature = method.signature;
    std::vector<std::string> types;
    for (cpp::Parameter const& parameter : signature.parameters) {
        types.push_back(parameter.type);
    }
    std::string const head =
        signature.template_head.empty() ? "" : fmt::format("    {}\n", signature.template_head);
    if (method.form == cpp::ImplMethod::Form::returning_unit) {
        return head + "    " +
               list_text("static constexpr janus::ReturningUnit<", types,
                         fmt::format("> {}{{&{}}};", signature.name, method.target), 4);
    }
    // The pointer is not constexpr, because g++ 16 then warns about a lambda that calls it.
    // See tests/upstream/gcc_16_warns_that_a_plain_lambda_is_not_constexpr.sh.
    return head + "    " +
           list_text(fmt::format("static inline {} (*const {})(", signature.result, signature.name),
                     types, fmt::format(") = &{};", method.target), 4);
}

} // namespace

std::string impl_text(cpp::Impl const& impl)
{
    std::string text = fmt::format("{} struct {} {{\n", impl.template_head, impl.specialisation);
    for (cpp::ImplMethod const& method : impl.methods) {
        using enum cpp::ImplMethod::Form;
        text += method.form == virtual_call || method.form == awaited_virtual_call
                    ? virtual_call_text(method)
                    : pointer_text(method);
    }
    return text + "};\n";
}

} // namespace janus::emit
