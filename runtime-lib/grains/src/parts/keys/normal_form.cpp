#include "parts/keys/normal_form.hpp"

#include <algorithm>
#include <bit>
#include <cmath>
#include <limits>
#include <map>

#include <janus/json.hpp>

#include "wire/references.hpp"
#include "wire/value_codec.hpp"

namespace janus::detail {

namespace {

// Writes what `JsonValue::to_text` writes, but with sorted members and without negative zeros.
void write_normal_json(std::string& out, JsonValue const& value)
{
    if (auto const object = value.as_object(); object.is_some()) {
        std::map<std::string_view, JsonValue> sorted;
        for (auto const& [name, member] : *object) {
            sorted.emplace(name.view(), member);
        }
        JsonParts parts(out, '{', '}');
        for (auto const& [name, member] : sorted) {
            parts.key(name);
            write_normal_json(out, member);
        }
    } else if (auto const array = value.as_array(); array.is_some()) {
        JsonParts parts(out, '[', ']');
        for (JsonValue const& element : *array) {
            parts.next();
            write_normal_json(out, element);
        }
    } else {
        String const text = value.to_text();
        bool const is_negative_zero = text.view().starts_with('-') && *value.as_number() == 0;
        out += text.view().substr(is_negative_zero ? 1 : 0);
    }
}

struct NormalValue {
    WireKind kind;
    std::string bytes = {};
};

NormalValue normal_float(void const* value, WireType const& type)
{
    double const number = type.size == sizeof(float)
                              ? with_same_digits(*static_cast<float const*>(value))
                              : *static_cast<double const*>(value);
    // Adding zero turns a negative zero into a positive one.
    double const plain =
        std::isnan(number) ? std::numeric_limits<double>::quiet_NaN() : number + 0.0;
    NormalValue normal{WireKind::float64};
    append_fixed(normal.bytes, std::bit_cast<std::uint64_t>(plain), 8);
    return normal;
}

// Only a negative number is encoded as a signed one.
NormalValue normal_scalar(void* value, WireType const& type)
{
    NoReferences references;
    ValueWriter writer(references);
    writer.element(value, type);
    NormalValue normal{type.kind, writer.take_bytes()};
    if (type.kind == WireKind::signed_number) {
        if (i128 const number = unzigzag(ByteCursor(normal.bytes).varint()); number >= 0) {
            normal = {WireKind::unsigned_number};
            append_varint(normal.bytes, static_cast<u128>(number));
        }
    }
    return normal;
}

NormalValue normal_value(void* value, WireType const& type, LayoutType only);

// Collects the encoded fields or elements of one value. Each begins with its kind.
struct NormalParts final : PartVisitor {
    explicit NormalParts(LayoutType known) : only(known) {}

    void field(std::string_view name, void* value, WireType const& type) override
    {
        std::uint32_t const tag = field_tag(name);
        if (only.form() == LayoutForm::unknown || only.has_member(tag)) {
            add(tag, normal_value(value, type, only.member(tag)));
        }
    }
    bool element(void* value, WireType const& type) override
    {
        add(0, normal_value(value, type, only));
        return true;
    }
    void save_error(ErrorValue const& error, String const& known_text) override
    {
        String encoded(error.encoded(known_text));
        add(field_tag(error_value_field), normal_scalar(&encoded, wire_type<String>));
    }
    void add(std::uint32_t tag, NormalValue const& value)
    {
        append_varint(all.emplace_back(), u128{tag} << 3 | static_cast<unsigned>(value.kind));
        all.back() += value.bytes;
    }

    LayoutType only; // the record whose fields are visited, or the type of the elements
    std::vector<std::string> all;
};

// Encodes an option or a box.
NormalValue normal_content(void* value, WireType const& type, LayoutType only)
{
    NormalParts parts(only);
    type.show(value, parts);
    if (parts.all.empty()) {
        return {WireKind::null};
    }
    std::string& content = parts.all.front();
    if (type.form == WireForm::option && type.element->kind == WireKind::mixed) {
        return {WireKind::some, std::move(content)};
    }
    return {static_cast<WireKind>(content.front()), content.substr(1)};
}

NormalValue normal_value(void* value, WireType const& type, LayoutType only)
{
    if (type.show == nullptr) {
        return type.form == WireForm::floating ? normal_float(value, type)
                                               : normal_scalar(value, type);
    }
    if (only.form() == LayoutForm::option) {
        only = only.member(0);
    }
    if (type.form == WireForm::option || type.form == WireForm::wrapper) {
        return normal_content(value, type, only);
    }
    bool const has_elements = type.element != nullptr;
    std::string body;
    if (has_elements) {
        append_varint(body, u128{type.count(value)} << 3 | static_cast<unsigned>(WireKind::mixed));
        only = only.member(0);
    } else if (type.form == WireForm::sum) {
        append_varint(body, type.cases[type.count(value)]);
        only = only.member(type.cases[type.count(value)]);
    }
    NormalParts parts(only);
    if (&type == &wire_type<JsonValue>) {
        std::string json;
        write_normal_json(json, *static_cast<JsonValue*>(value));
        String text(json);
        parts.field("json", &text, wire_type<String>);
    } else {
        type.show(value, parts);
    }
    if (!has_elements || type.is_map || type.is_set) {
        std::ranges::sort(parts.all);
    }
    for (std::string const& part : parts.all) {
        body += part;
    }
    NormalValue normal{WireKind::bytes};
    append_counted(normal.bytes, body);
    return normal;
}

} // namespace

std::string normal_form_of(void* value, WireType const& type, Layout const& only)
{
    NormalParts whole(only);
    whole.add(field_tag(wire_field::content), normal_value(value, type, only));
    return std::move(whole.all.front());
}

} // namespace janus::detail
