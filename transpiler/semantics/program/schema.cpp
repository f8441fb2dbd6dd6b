#include "semantics/program/schema.hpp"

#include "diagnostics/render.hpp"
#include "semantics/program/sendable.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <map>

namespace janus::semantics {

namespace {

using diagnostics::json_string;
using Texts = std::vector<std::string>;

std::string json_array(Texts const& parts)
{
    return fmt::format("[{}]", fmt::join(parts, ", "));
}

std::string formed(std::string_view form, Texts parts)
{
    parts.insert(parts.begin(), json_string(form));
    return json_array(parts);
}

std::string stored_member(std::string_view name, std::string const& type,
                          std::string_view stored_as)
{
    return formed(name, stored_as.empty() ? Texts{type} : Texts{type, json_string(stored_as)});
}

class SchemaWriter {
public:
    /// Maps the type parameters in scope to the schemas of their arguments.
    using Bound = std::map<TypeRef, std::string>;

    std::map<std::string, std::string> declared;

    std::string type(TypeRef written, Bound const& bound)
    {
        Texts parts;
        for (TypeRef const argument : written->arguments) {
            parts.push_back(type(argument, bound));
        }
        switch (written->kind) {
        case TypeKind::isize:
            return json_string("i64");
        case TypeKind::usize:
            return json_string("u64");
        case TypeKind::unique:
            return parts[0];
        case TypeKind::option:
            return formed("option", parts);
        case TypeKind::void_:
        case TypeKind::tuple:
            return formed("tuple", parts);
        case TypeKind::array:
            return formed("array", {parts[0], std::to_string(written->number)});
        case TypeKind::result:
            return formed("union", {stored_member("Ok", formed("tuple", {parts[0]}), "#1"),
                                    stored_member("Err", formed("tuple", {parts[1]}), "#2")});
        case TypeKind::open_error:
            return R"(["struct", ["name", "String"], ["text", "String"]])";
        case TypeKind::extern_type: // as `janus::Serialized` stores it
            return R"(["struct", ["archive", "Bytes"]])";
        case TypeKind::structure:
            return written->structure->builtin ? of_library(written->structure->name, parts)
                                               : named(*written->structure, parts);
        case TypeKind::variants:
            return named(*written->variants, parts);
        default:
            return bound.contains(written) ? bound.at(written) : json_string(to_string(written));
        }
    }

    template <class Fields> Texts fields(Fields const& all, Bound const& bound)
    {
        Texts members;
        for (Field const& field : all) {
            if (!field.transient && !is_local_object(field.type)) {
                members.push_back(
                    stored_member(field.name, type(field.type, bound), field.stored_as));
            }
        }
        return members;
    }

private:
    static std::string of_library(std::string_view name, Texts const& parts)
    {
        if (name == "HashMap" || name == "SortedMap") {
            return formed("map", {formed("tuple", parts)});
        }
        if (name == "List" || name == "Deque" || name == "PriorityQueue" || name == "Set") {
            return formed(name == "Set" ? "set" : "list", parts);
        }
        return name == "JsonValue" ? R"(["struct", ["json", "String"]])" : json_string(name);
    }

    template <class Declared> std::string named(Declared const& entity, Texts const& arguments)
    {
        std::string name = (entity.module ? entity.module->path + "." : "") +
                           std::string(entity.name) +
                           (arguments.empty() ? "" : json_array(arguments));
        std::erase(name, '"');
        // The arguments of a type that holds itself may grow without end.
        if (name.size() < 500 && declared.try_emplace(name).second) {
            Bound bound;
            for (std::size_t i = 0; i < arguments.size(); ++i) {
                bound[entity.generics[i].type] = arguments[i];
            }
            declared[name] = definition(entity, bound);
        }
        return json_string(name);
    }

    std::string definition(Struct const& entity, Bound const& bound)
    {
        return formed("struct", fields(entity.fields, bound));
    }

    std::string definition(Variants const& entity, Bound const& bound)
    {
        Texts cases;
        for (Case const& one : entity.cases) {
            cases.push_back(
                entity.payload_free
                    ? formed(one.name, {std::to_string(one.number.value_or(std::ssize(cases)))})
                    : stored_member(one.name, formed("struct", fields(one.fields, bound)),
                                    one.stored_as));
        }
        return formed(entity.kind == VariantsKind::flags ? "flags"
                      : entity.payload_free              ? "enum"
                                                         : "union",
                      cases);
    }
};

} // namespace

std::string schema_of(Actor const& actor)
{
    if (!actor.grain || actor.options.persist == Persist::never) {
        return {};
    }
    SchemaWriter writer;
    Texts const state = writer.fields(actor.state, {});
    if (state.empty() && !actor.has_hook(ast::HookKind::on_reminder)) {
        return {};
    }
    Texts older, migrates, key, types;
    for (std::string_view const name : actor.options.former_names) {
        older.push_back(json_string(name));
    }
    for (Migration const& step : actor.migrations) {
        migrates.push_back(std::to_string(step.from));
    }
    for (Local const* const parameter : actor.parameters) {
        key.push_back(writer.type(parameter->type, {}));
    }
    for (auto const& [name, definition] : writer.declared) {
        types.push_back(fmt::format("\n    {}: {}", json_string(name), definition));
    }
    return fmt::format(R"({{
  "name": {}, "was": {}, "revision": {}, "migrates": {},
  "key": {},
  "state": ["struct"{}{}],
  "types": {{{}}}
}})",
                       json_string(actor.options.stored_name), json_array(older),
                       actor.options.revision, json_array(migrates), formed("tuple", key),
                       state.empty() ? "" : ",\n    ", fmt::join(state, ",\n    "),
                       fmt::join(types, ","));
}

} // namespace janus::semantics
