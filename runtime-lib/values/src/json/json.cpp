#include <janus/json.hpp>

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

#include "json/json_reader.hpp"

namespace janus {

namespace {

using detail::JsonNode;

JsonNode const& node_at(std::shared_ptr<void const> const& value)
{
    static constexpr JsonNode null{};
    return value ? *static_cast<JsonNode const*>(value.get()) : null;
}

// Returns null if the value is of another kind.
template <class T> T const* content_if(std::shared_ptr<void const> const& value)
{
    return std::get_if<T>(&node_at(value).content);
}

// An infinity can only result from parsing a number that overflows a double, so such a number is
// written back.
void write_number(std::string& out, double value)
{
    if (std::isinf(value)) {
        out += value > 0 ? "1e999" : "-1e999";
    } else {
        detail::write_float(out, value);
    }
}

void write(std::string& out, JsonNode const& node)
{
    if (auto const* const object = std::get_if<JsonNode::Object>(&node.content)) {
        detail::JsonParts parts(out, '{', '}');
        for (std::size_t i = 0; i < object->size; ++i) {
            parts.key(object->key(i));
            write(out, object->value(i));
        }
    } else if (auto const* const array = std::get_if<JsonNode::Array>(&node.content)) {
        detail::JsonParts parts(out, '[', ']');
        for (std::size_t i = 0; i < array->size; ++i) {
            parts.next();
            write(out, array->elements[i]);
        }
    } else if (auto const* const text = std::get_if<std::string_view>(&node.content)) {
        detail::write_json_text(out, *text);
    } else if (auto const* const whole = std::get_if<std::int64_t>(&node.content)) {
        out += std::to_string(*whole);
    } else if (auto const* const large = std::get_if<std::uint64_t>(&node.content)) {
        out += std::to_string(*large);
    } else if (auto const* const number = std::get_if<double>(&node.content)) {
        write_number(out, *number);
    } else if (auto const* const truth = std::get_if<bool>(&node.content)) {
        out += *truth ? "true" : "false";
    } else {
        out += "null";
    }
}

bool are_equal_nodes(JsonNode const& a, JsonNode const& b);

template <class T> bool are_equal_contents(T const& a, T const& b)
{
    return a == b;
}

bool are_equal_contents(JsonNode::Array const& a, JsonNode::Array const& b)
{
    return std::equal(a.elements, a.elements + a.size, b.elements, b.elements + b.size,
                      are_equal_nodes);
}

// The order of the members does not matter.
bool are_equal_contents(JsonNode::Object const& a, JsonNode::Object const& b)
{
    if (a.size != b.size) {
        return false;
    }
    for (std::size_t i = 0; i < a.size; ++i) {
        std::size_t const other = b.position_of(a.key(i));
        if (other == b.size || !are_equal_nodes(a.value(i), b.value(other))) {
            return false;
        }
    }
    return true;
}

bool are_equal_nodes(JsonNode const& a, JsonNode const& b)
{
    auto const equals_b = [&b]<class T>(T const& content) {
        T const* const other = std::get_if<T>(&b.content);
        return other != nullptr && are_equal_contents(content, *other);
    };
    return std::visit(equals_b, a.content);
}

} // namespace

Result<JsonValue, JsonError> JsonValue::parse(std::string_view text)
{
    std::size_t read = 0;
    boost::system::error_code error;
    JsonValue made;
    made.value_ = detail::read_json(text, read, error);
    if (error) {
        return JsonError{
            JsonError::Syntax{static_cast<std::int64_t>(read), String(error.message())}};
    }
    return made;
}

bool JsonValue::is_null() const
{
    return content_if<std::monostate>(value_) != nullptr;
}

String JsonValue::kind() const
{
    static constexpr std::array<std::string_view, std::variant_size_v<decltype(JsonNode::content)>>
        names{"null", "bool", "number", "number", "number", "string", "array", "object"};
    return names[node_at(value_).content.index()];
}

// The result shares ownership of the whole document.
Option<JsonValue> JsonValue::get(String const& key) const
{
    auto const* const object = content_if<JsonNode::Object>(value_);
    if (!object) {
        return none;
    }
    std::size_t const position = object->position_of(key.view());
    if (position == object->size) {
        return none;
    }
    JsonValue part;
    part.value_ = std::shared_ptr<void const>(value_, &object->value(position));
    return part;
}

Option<JsonValue> JsonValue::at(std::int64_t index) const
{
    auto const* const array = content_if<JsonNode::Array>(value_);
    if (!array || index < 0 || static_cast<std::size_t>(index) >= array->size) {
        return none;
    }
    JsonValue part;
    part.value_ = std::shared_ptr<void const>(value_, &array->elements[index]);
    return part;
}

std::int64_t JsonValue::len() const
{
    auto const* const array = content_if<JsonNode::Array>(value_);
    auto const* const object = content_if<JsonNode::Object>(value_);
    return static_cast<std::int64_t>(array ? array->size : object ? object->size : 0);
}

Option<HashMap<String, JsonValue>> JsonValue::as_object() const
{
    auto const* const object = content_if<JsonNode::Object>(value_);
    if (!object) {
        return none;
    }
    HashMap<String, JsonValue> made;
    for (std::size_t i = 0; i < object->size; ++i) {
        JsonValue part;
        part.value_ = std::shared_ptr<void const>(value_, &object->value(i));
        made.set(String(object->key(i)), part);
    }
    return made;
}

Option<List<JsonValue>> JsonValue::as_array() const
{
    if (!content_if<JsonNode::Array>(value_)) {
        return none;
    }
    List<JsonValue> made;
    for (std::int64_t i = 0; i < len(); ++i) {
        made.push(*at(i));
    }
    return made;
}

Option<String> JsonValue::as_string() const
{
    auto const* const text = content_if<std::string_view>(value_);
    return text ? Option<String>(String(*text)) : Option<String>();
}

Option<double> JsonValue::as_number() const
{
    if (auto const* const whole = content_if<std::int64_t>(value_)) {
        return static_cast<double>(*whole);
    }
    if (auto const* const large = content_if<std::uint64_t>(value_)) {
        return static_cast<double>(*large);
    }
    auto const* const number = content_if<double>(value_);
    return number ? Option<double>(*number) : Option<double>();
}

Option<std::int64_t> JsonValue::as_int() const
{
    if (auto const* const whole = content_if<std::int64_t>(value_)) {
        return *whole;
    }
    if (auto const excess = node_at(value_).integer_excess) {
        return static_cast<std::int64_t>(*content_if<double>(value_)) + *excess;
    }
    return none;
}

Option<bool> JsonValue::as_bool() const
{
    bool const* const found = content_if<bool>(value_);
    return found ? Option<bool>(*found) : Option<bool>();
}

String JsonValue::to_text() const
{
    std::string out;
    write(out, node_at(value_));
    return String(out);
}

bool operator==(JsonValue const& a, JsonValue const& b)
{
    return are_equal_nodes(node_at(a.value_), node_at(b.value_));
}

namespace detail {

// JSON cannot represent infinities or NaN, so they become null.
void write_json_float(std::string& out, double value)
{
    std::isfinite(value) ? write_float(out, value) : void(out += "null");
}

void write_json_float(std::string& out, float value)
{
    std::isfinite(value) ? write_float(out, value) : void(out += "null");
}

JsonValue parse_written_json(std::string_view text, std::source_location where)
{
    Result<JsonValue, JsonError> const parsed = JsonValue::parse(text);
    if (parsed.is_error()) {
        String const& reason = as<JsonError::Syntax>(parsed.error()).message;
        panic("P008", "cannot convert the value to a JsonValue: " + reason.to_std(), where);
    }
    return *parsed;
}

std::string indented_json(std::string_view compact)
{
    std::string out;
    std::size_t depth = 0;
    bool quoted = false;
    auto const line = [&] { out += '\n' + std::string(depth * 2, ' '); };
    for (std::size_t i = 0; i < compact.size(); ++i) {
        char const letter = compact[i];
        bool const empty =
            i + 1 < compact.size() && (compact[i + 1] == '}' || compact[i + 1] == ']');
        out += letter;
        if (quoted) {
            quoted = letter != '"';
            if (letter == '\\') {
                out += compact[++i];
            }
        } else if (letter == '"') {
            quoted = true;
        } else if ((letter == '{' || letter == '[') && !empty) {
            ++depth;
            line();
        } else if (letter == '{' || letter == '[') {
            out += compact[++i];
        } else if (letter == ',') {
            line();
        } else if (letter == ':') {
            out += ' ';
        }
        bool const closes = !quoted && depth > 0 && i + 1 < compact.size() &&
                            (compact[i + 1] == '}' || compact[i + 1] == ']');
        if (closes) {
            --depth;
            line();
        }
    }
    return out;
}

} // namespace detail

} // namespace janus
