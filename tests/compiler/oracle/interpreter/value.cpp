#include "value.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace janus::oracle {

using Kind = Value::Kind;

namespace {

std::string quoted(std::string const& text)
{
    std::string shown = "\"";
    for (char const letter : text) {
        if (letter == '"' || letter == '\\') {
            shown += '\\';
        }
        shown += letter;
    }
    return shown + "\"";
}

/// Separates the texts of the parts with commas, and puts the name of its field before each.
std::string parts_text(Value const& value, ast::List<ast::Field> fields = {})
{
    std::vector<std::string> texts;
    for (Value const& part : value.parts) {
        if (value.kind == Kind::map) {
            texts.push_back(text_of(part.parts[0], true) + ": " + text_of(part.parts[1], true));
        } else if (fields.empty()) {
            texts.push_back(text_of(part, true));
        } else {
            texts.push_back(
                fmt::format("{}: {}", fields[texts.size()].name.text, text_of(part, true)));
        }
    }
    return fmt::format("{}", fmt::join(texts, ", "));
}

std::string variant_text(Value const& value)
{
    ast::Variant const& variant =
        ast::as<ast::Variants>(*value.declaration).variants[static_cast<std::size_t>(value.number)];
    if (value.parts.empty() || is_error(value)) {
        return std::string(variant.name.text);
    }
    if (variant.tuple) {
        return fmt::format("{}({})", variant.name.text, parts_text(value));
    }
    return fmt::format("{} {{ {} }}", variant.name.text, parts_text(value, variant.fields));
}

} // namespace

Value make_integer(Number number, IntegerType type)
{
    return {.kind = Kind::integer, .number = number, .integer_type = type};
}

Value make_boolean(bool truth)
{
    return {.kind = Kind::boolean, .number = truth ? 1 : 0};
}

Value make_string(std::string text)
{
    return {.kind = Kind::string, .text = std::move(text)};
}

Value make_composite(Kind kind, std::vector<Value> parts)
{
    return {.kind = kind, .parts = std::move(parts)};
}

bool equal(Value const& left, Value const& right)
{
    if (left.kind != right.kind || left.number != right.number || left.text != right.text ||
        left.declaration != right.declaration || left.closure != right.closure ||
        left.captured != right.captured || left.parts.size() != right.parts.size()) {
        return false;
    }
    if (left.kind != Kind::map) {
        return std::ranges::equal(left.parts, right.parts, equal);
    }
    return std::ranges::all_of(left.parts, [&](Value const& entry) {
        std::size_t const at = position_of(right, entry.parts[0]);
        return at < right.parts.size() && equal(entry, right.parts[at]);
    });
}

std::string text_of(Value const& value, bool nested)
{
    switch (value.kind) {
    case Kind::unit:
        return "()";
    case Kind::integer:
        return fmt::format("{}", value.number);
    case Kind::boolean:
        return value.number != 0 ? "true" : "false";
    case Kind::string:
        return nested ? quoted(value.text) : value.text;
    case Kind::list:
        return fmt::format("[{}]", parts_text(value));
    case Kind::map:
        return fmt::format("{{{}}}", parts_text(value));
    case Kind::tuple:
        return fmt::format("({})", parts_text(value));
    case Kind::structure:
        return fmt::format("{} {{ {} }}", value.declaration->name.text,
                           parts_text(value, ast::as<ast::Struct>(*value.declaration).fields));
    case Kind::variant:
        return variant_text(value);
    case Kind::some:
        return fmt::format("Some({})", parts_text(value));
    case Kind::null:
        return "null";
    case Kind::ok:
        return fmt::format("Ok({})", parts_text(value));
    case Kind::err:
        return fmt::format("Err({})", parts_text(value));
    case Kind::formatted:
        return value.text;
    case Kind::closure:
    case Kind::resource:
    case Kind::type:
        break;
    }
    throw Unsupported{"the text of a closure, a resource or a type"};
}

std::size_t size_of(Value const& value)
{
    std::size_t size = 1 + value.text.size();
    for (Value const& part : value.parts) {
        size += size_of(part);
    }
    return size;
}

std::size_t position_of(Value const& map, Value const& key)
{
    std::size_t at = 0;
    while (at < map.parts.size() && !equal(map.parts[at].parts[0], key)) {
        ++at;
    }
    return at;
}

bool is_error(Value const& value)
{
    return value.kind == Kind::variant &&
           ast::as<ast::Variants>(*value.declaration).variants_kind == ast::VariantsKind::error;
}

} // namespace janus::oracle
