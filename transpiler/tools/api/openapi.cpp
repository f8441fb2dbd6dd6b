//! Writes the description of an API as OpenAPI and JSON Schema. The choice of keywords follows what
//! real generators and validators accept; see docs/internals/api-clients.md.

#include "api/description.hpp"

#include "api/embedded_client.hpp"
#include "source/utf8.hpp"

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <fmt/format.h>
#include <set>

namespace janus::api {

namespace {

namespace json = boost::json;

json::object reference(std::string_view section, std::string_view name)
{
    return {{"$ref", fmt::format("#/components/{}/{}", section, name)}};
}

void add_description(json::object& target, std::string const& text)
{
    if (!text.empty()) {
        target["description"] = source::as_utf8(text);
    }
}

json::object integer_schema(std::string const& type)
{
    constexpr std::int64_t max_safe_integer = (std::int64_t{1} << 53) - 1;
    if (type == "i64" || type == "isize") {
        return {{"type", "integer"},
                {"format", "int64"},
                {"minimum", -max_safe_integer},
                {"maximum", max_safe_integer}};
    }
    std::int64_t const count = std::int64_t{1} << std::stoi(type.substr(1));
    std::int64_t const minimum = type.front() == 'i' ? -count / 2 : 0;
    return {{"type", "integer"},
            {"format", type == "u32" ? "int64" : "int32"},
            {"minimum", minimum},
            {"maximum", minimum + count - 1}};
}

json::object digits_schema(std::string const& type)
{
    return {{"type", "string"}, {"pattern", type.front() == 'i' ? "^-?[0-9]+$" : "^[0-9]+$"}};
}

json::array array_of(json::value element)
{
    json::array made;
    made.push_back(std::move(element));
    return made;
}

/// Writes JSON Schemas, and collects the definitions to which they refer.
class JsonSchemas {
public:
    explicit JsonSchemas(Description const& description) : description_(description) {}

    json::object of(Shape const& shape)
    {
        using enum Shape::Kind;
        switch (shape.kind) {
        case null:
            return {{"type", "null"}};
        case boolean:
            return {{"type", "boolean"}};
        case integer:
            return integer_schema(shape.text);
        case digits: {
            json::object made = digits_schema(shape.text);
            made["x-janus-type"] = shape.text == "usize" ? "u64" : shape.text;
            return made;
        }
        case floating:
            return {{"anyOf", json::array{json::object{{"type", "number"}},
                                          strings({"NaN", "Infinity", "-Infinity"})}}};
        case timestamp:
            return described({{"type", "number"}}, "Milliseconds since 1970.");
        case duration:
            return described({{"type", "number"}}, "Milliseconds.");
        case string:
            return described({{"type", "string"}}, shape.text);
        case bytes:
            return {{"type", "string"}, {"contentEncoding", "base64"}};
        case any:
            return {};
        case constant:
            return {{"type", "string"}, {"const", shape.text}};
        case option:
            return {{"anyOf", json::array{of(shape.parts[0]), of({null})}}};
        case list:
        case tuple:
            return of_array(shape);
        case map:
            return of_map(shape);
        case object:
            return of_object(shape);
        case choice:
            return of_choice(shape);
        case named:
            return of_named(shape.text);
        }
        return {};
    }

    json::object definitions;

private:
    static json::object strings(json::array values)
    {
        return {{"type", "string"}, {"enum", std::move(values)}};
    }

    static json::object described(json::object schema, std::string const& text)
    {
        add_description(schema, text);
        return schema;
    }

    json::object of_named(std::string const& name)
    {
        if (definitions.emplace(name, nullptr).second) {
            Definition const& definition = description_.definitions.at(name);
            json::object schema = described(of(definition.shape), definition.comment);
            definitions[name] = std::move(schema);
        }
        return reference("schemas", name);
    }

    json::object of_array(Shape const& shape)
    {
        json::object made{{"type", "array"}};
        std::optional<std::uint64_t> length = shape.length;
        if (shape.kind == Shape::Kind::list) {
            made["items"] = of(shape.parts[0]);
        } else {
            json::array elements;
            for (Shape const& part : shape.parts) {
                elements.push_back(of(part));
            }
            made["prefixItems"] = std::move(elements);
            length = shape.parts.size();
        }
        if (length) {
            made["minItems"] = *length;
            made["maxItems"] = *length;
        }
        return made;
    }

    json::object of_map(Shape const& shape)
    {
        json::object made{{"type", "object"}, {"additionalProperties", of(shape.parts[1])}};
        Shape const& key = shape.parts[0];
        if (key.kind == Shape::Kind::integer || key.kind == Shape::Kind::digits) {
            made["propertyNames"] = digits_schema(key.text);
        } else if (key.kind == Shape::Kind::named &&
                   is_enumeration(description_.definitions.at(key.text).shape)) {
            made["propertyNames"] = of(key);
        }
        return made;
    }

    json::object of_object(Shape const& shape)
    {
        json::object properties;
        json::array required;
        for (Member const& member : shape.members) {
            properties[member.name] = described(of(member.shape), member.comment);
            if (!member.is_optional) {
                required.emplace_back(member.name);
            }
        }
        json::object made{{"type", "object"}, {"properties", std::move(properties)}};
        if (!required.empty()) {
            made["required"] = std::move(required);
        }
        return made;
    }

    json::object of_choice(Shape const& shape)
    {
        json::array parts;
        if (is_enumeration(shape)) {
            for (Shape const& part : shape.parts) {
                parts.emplace_back(part.text);
            }
            return strings(std::move(parts));
        }
        for (Shape const& part : shape.parts) {
            json::object made = of(part);
            made["title"] = part.case_name;
            if (part.kind == Shape::Kind::object && shape.text.empty()) {
                made["additionalProperties"] = false;
            }
            parts.push_back(std::move(made));
        }
        return {{"oneOf", std::move(parts)}};
    }

    Description const& description_;
};

json::object json_content(json::object schema)
{
    return {{"application/json", json::object{{"schema", std::move(schema)}}}};
}

/// Builds the OpenAPI document, with a path for each operation.
class OpenApiWriter {
public:
    explicit OpenApiWriter(Description const& description)
        : description_(description), schemas_(description),
          document_(json::parse(embedded_template("openapi.json.in")).as_object())
    {}

    json::object run()
    {
        document_["info"].as_object()["title"] = source::as_utf8(description_.title);
        document_["servers"] = servers_of(description_.grains.front());
        for (Grain const& grain : description_.grains) {
            std::string const fallback = fmt::format("The grain {}.", grain.name);
            json::object tag{{"name", grain.name}};
            add_description(tag, grain.comment.empty() ? fallback : grain.comment);
            document_["tags"].as_array().push_back(std::move(tag));
            for (Operation const& operation : grain.operations) {
                if (!operation.is_input) { // an input needs the WebSocket
                    add_path(grain, operation);
                }
            }
        }
        json::object& components = document_["components"].as_object();
        for (auto const& definition : schemas_.definitions) {
            components["schemas"].as_object()[definition.key()] = definition.value();
        }
        if (!uses_key_) {
            components.erase("parameters");
        }
        return std::move(document_);
    }

private:
    static json::array servers_of(Grain const& grain)
    {
        return array_of(json::object{{"url", grain.prefix.empty() ? "/api" : grain.prefix}});
    }

    void add_path(Grain const& grain, Operation const& operation)
    {
        std::string path = "/" + grain.name;
        json::array parameters;
        for (Member const& part : grain.key) {
            path += fmt::format("/{{{}}}", part.name);
            parameters.push_back(json::object{{"name", part.name},
                                              {"in", "path"},
                                              {"required", true},
                                              {"schema", segment_schema(part.shape)}});
        }
        json::object made{
            {"operationId", grain.name + operation.name},
            {"tags", array_of(json::string(grain.name))},
            {"summary", fmt::format("{} {}", operation.is_view ? "Read" : "Call", operation.name)}};
        add_description(made, operation.comment);
        while (!ids_.insert(std::string(made["operationId"].as_string())).second) {
            made["operationId"].as_string() += "_";
        }
        add_arguments(grain, operation, made, parameters);
        if (!parameters.empty()) {
            made["parameters"] = std::move(parameters);
        }
        json::object const failure = reference("responses", "Failure");
        made["responses"] = json::object{
            {"200", json::object{{"description", "The reply."},
                                 {"content", json_content(schemas_.of(operation.reply))}}},
            {"4XX", failure},
            {"5XX", failure}};
        json::object item{{operation.is_view ? "get" : "post", std::move(made)}};
        if (grain.prefix != description_.grains.front().prefix) {
            item["servers"] = servers_of(grain);
        }
        document_["paths"].as_object()[path + "/" + operation.name] = std::move(item);
    }

    void add_arguments(Grain const& grain, Operation const& operation, json::object& made,
                       json::array& parameters)
    {
        auto const& members = operation.arguments.members;
        json::object schema = schemas_.of(operation.arguments);
        schema["additionalProperties"] = false;
        if (!operation.is_view) {
            // Generators send the content type only with a body, so even an empty one is required.
            made["requestBody"] =
                json::object{{"required", true}, {"content", json_content(std::move(schema))}};
            if (grain.accepts_retries) {
                uses_key_ = true;
                parameters.push_back(reference("parameters", "IdempotencyKey"));
            }
        } else if (!members.empty()) {
            parameters.push_back(
                json::object{{"name", "args"},
                             {"in", "query"},
                             {"description", "The arguments, as the text of a JSON object."},
                             {"required", !std::ranges::all_of(members, &Member::is_optional)},
                             {"schema", json::object{{"type", "string"},
                                                     {"contentSchema", std::move(schema)}}}});
        }
    }

    json::object segment_schema(Shape const& shape)
    {
        using enum Shape::Kind;
        if (shape.kind == named ? is_enumeration(description_.definitions.at(shape.text).shape)
                                : shape.parts.empty()) {
            return schemas_.of(shape);
        }
        return {{"type", "string"},
                {"description", "The text of a JSON value."},
                {"contentSchema", schemas_.of(shape)}};
    }

    Description const& description_;
    JsonSchemas schemas_;
    json::object document_;
    std::set<std::string> ids_;
    bool uses_key_ = false;
};

/// Appends the value, and breaks it into lines only where it is long.
void write_indented(std::string& out, json::value const& value, std::size_t depth)
{
    constexpr std::size_t max_length_on_one_line = 72;
    std::string const compact = json::serialize(value);
    if (!value.is_structured() || compact.size() <= max_length_on_one_line) {
        out += compact;
        return;
    }
    char const* separator = "";
    auto const begin_line = [&] {
        out += fmt::format("{}\n{:{}}", std::exchange(separator, ","), "", 2 * depth + 2);
    };
    out += compact.front();
    if (value.is_array()) {
        for (json::value const& element : value.get_array()) {
            begin_line();
            write_indented(out, element, depth + 1);
        }
    } else {
        for (auto const& member : value.get_object()) {
            begin_line();
            out += json::serialize(member.key()) + ": ";
            write_indented(out, member.value(), depth + 1);
        }
    }
    out += fmt::format("\n{:{}}{}", "", 2 * depth, compact.back());
}

} // namespace

std::string openapi_text(Description const& description)
{
    std::string text;
    write_indented(text, OpenApiWriter{description}.run(), 0);
    return text + "\n";
}

std::string exposure_text(Description const& description, Grain const& grain)
{
    JsonSchemas schemas{description};
    json::array key;
    for (Member const& part : grain.key) {
        key.push_back(schemas.of(part.shape));
    }
    json::object cases;
    for (Operation const& operation : grain.operations) {
        cases[operation.name] = json::object{{"view", operation.is_view},
                                             {"arguments", schemas.of(operation.arguments)},
                                             {"reply", schemas.of(operation.reply)}};
        if (operation.is_input) {
            cases[operation.name].as_object()["input"] = true;
        }
    }
    std::string text;
    write_indented(text,
                   json::object{{"name", grain.name},
                                {"prefix", grain.prefix},
                                {"retries", grain.accepts_retries},
                                {"key", std::move(key)},
                                {"cases", std::move(cases)},
                                {"schemas", std::move(schemas.definitions)}},
                   1);
    return text;
}

} // namespace janus::api
