// Writes values as the JSON that clients of `http_api` get, guided by their WireType. It refuses
// the numbers that JavaScript would round.
#include "api/conversion/api_json.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstring>

#include "wire/wire_values.hpp"
#include "json/json_decoding.hpp"

namespace janus::detail {

namespace {

template <class Float> void write_api_float(std::string& out, Float value)
{
    if (std::isfinite(value)) {
        write_json_float(out, value);
    } else {
        out += std::isnan(value) ? "\"NaN\"" : value > 0 ? "\"Infinity\"" : "\"-Infinity\"";
    }
}

// Our parser makes an integer beyond 64 bits a float. JavaScript writes digits up to 1e21, so a
// float below that may be such an integer.
void check_integers_in(JsonValue const& value)
{
    if (double const size = std::abs(value.as_number().unwrap_or(0));
        size > static_cast<double>(max_safe_integer) && size < 1e21) {
        throw UnsafeNumber{};
    }
    if (Option<List<JsonValue>> const elements = value.as_array()) {
        std::ranges::for_each(*elements, check_integers_in);
    } else if (Option<HashMap<String, JsonValue>> const members = value.as_object()) {
        for (auto const& [name, member] : *members) {
            check_integers_in(member);
        }
    }
}

template <class T> T const& value_at(void const* place)
{
    return *static_cast<T const*>(place);
}

void write_integer_digits(std::string& out, void const* value, WireType const& type)
{
    if (type.kind == WireKind::signed_number) {
        write_signed(out, static_cast<i128>(load_bits(value, type.size, /*is_signed=*/true)));
    } else {
        write_unsigned(out, load_bits(value, type.size));
    }
}

void write_api_integer(std::string& out, void const* value, WireType const& type)
{
    bool const is_signed = type.kind == WireKind::signed_number;
    if (type.variety == WireVariety::character) {
        write_json(out, value_at<char32_t>(value));
    } else if (type.size == 8 && is_signed) {
        std::int64_t number = 0;
        std::memcpy(&number, value, sizeof number);
        write_api_scalar(out, number);
    } else if (type.size < 8) {
        write_api_scalar(out, static_cast<std::int64_t>(load_bits(value, type.size, is_signed)));
    } else {
        out += '"';
        write_integer_digits(out, value, type);
        out += '"';
    }
}

// Writes a struct, a tuple or a sum.
void write_api_fields(std::string& out, void const* value, WireType const& type,
                      std::size_t max_bytes)
{
    check_nesting();
    if (type.variety == WireVariety::tuple) {
        JsonParts parts(out, '[', ']');
        return visit_fields(value, type, [&](WireField const& part) {
            parts.next();
            write_api(out, part.value, part.type, max_bytes);
        });
    }
    if (type.form == WireForm::sum && type.json->cases.empty()) { // a result or a `OneOf`
        panic_no_json_form();
    }
    JsonFields fields(out, *type.json, type.form == WireForm::sum ? type.count(value) : 0);
    do {
        visit_fields(value, type, [&](WireField const& field) {
            if (fields.begin_field(field.name)) {
                write_api(out, field.value, field.type, max_bytes);
            }
        });
    } while (fields.end_pass());
}

void write_api_elements(std::string& out, void const* value, WireType const& type,
                        std::size_t max_bytes)
{
    JsonParts parts(out, type.is_map ? '{' : '[', type.is_map ? '}' : ']');
    visit_elements(value, type, [&](void const* element) {
        check_text_size(out, max_bytes);
        if (type.is_map) {
            EntryParts const entry = parts_of_entry(element, *type.element);
            parts.quoted_key(api_key(entry.key, *entry.key_type, max_bytes));
            write_api(out, entry.value, *entry.value_type, max_bytes);
        } else {
            parts.next();
            write_api(out, element, *type.element, max_bytes);
        }
    });
}

} // namespace

void write_api_scalar(std::string& out, std::int64_t value)
{
    if (value > max_safe_integer || value < -max_safe_integer) {
        throw UnsafeNumber{};
    }
    std::array<char, 20> digits;
    out.append(digits.data(), std::to_chars(digits.begin(), digits.end(), value).ptr);
}

void write_api_scalar(std::string& out, Duration value)
{
    write_json_duration(out, value);
    if (out.ends_with('"')) {
        throw UnsafeNumber{};
    }
}

void write_api_scalar(std::string& out, Timestamp value)
{
    write_json_timestamp(out, value);
    if (out.ends_with('"') || std::abs(value.millis()) > max_safe_integer) {
        throw UnsafeNumber{};
    }
}

void write_api_scalar(std::string& out, JsonValue const& value)
{
    check_integers_in(value);
    out += value.to_text().view();
}

void make_replacement(std::string& out, std::size_t start)
{
    if (out[start] == '[' || out[start] == '{') {
        out.insert(start, 1, '[');
        out += ']';
    }
}

std::string api_key(void const* key, WireType const& type, std::size_t max_bytes)
{
    if (is_unique_type(type)) {
        return api_key(first_part(key, type), *type.element, max_bytes);
    }
    std::string text;
    if (is_integer_number(type)) {
        write_integer_digits(text, key, type);
    } else {
        write_api(text, key, type, max_bytes);
    }
    // Quoting can double the size, and does so again for each key around this one.
    check_text_size(text, max_bytes);
    if (is_written_as_text(type) || (type.form == WireForm::sum && text.starts_with('"'))) {
        return text;
    }
    std::string quoted;
    write_json_text(quoted, text);
    return quoted;
}

void write_api(std::string& out, void const* value, WireType const& type, std::size_t max_bytes)
{
    if (type.variety == WireVariety::unit) {
        return write_json(out, Unit{});
    }
    switch (type.form) {
    case WireForm::boolean:
        return write_json(out, value_at<bool>(value));
    case WireForm::integer:
        return write_api_integer(out, value, type);
    case WireForm::enumeration:
        reserve_text(out, 0);
        return write_json_enum(out, value, type);
    case WireForm::floating:
        if (type.size == sizeof(float)) {
            return write_api_float(out, value_at<float>(value));
        }
        if (type.size != sizeof(double)) {
            panic_no_json_form();
        }
        return write_api_float(out, value_at<double>(value));
    case WireForm::string:
        return write_json(out, value_at<String>(value));
    case WireForm::bytes:
        return write_json(out, value_at<Bytes>(value));
    case WireForm::duration:
        return write_api_scalar(out, value_at<Duration>(value));
    case WireForm::timestamp:
        return write_api_scalar(out, value_at<Timestamp>(value));
    case WireForm::record:
    case WireForm::sum:
        return type.variety == WireVariety::json_value
                   ? write_api_scalar(out, value_at<JsonValue>(value))
                   : write_api_fields(out, value, type, max_bytes);
    case WireForm::sequence:
    case WireForm::array:
        return write_api_elements(out, value, type, max_bytes);
    case WireForm::option:
    case WireForm::wrapper:
        if (void const* const content = first_part(value, type)) {
            return write_api(out, content, *type.element, max_bytes);
        }
        return write_json(out, none);
    case WireForm::none:
    case WireForm::actor:
    case WireForm::reply:
    case WireForm::pid:
        break;
    }
    panic_no_json_form();
}

} // namespace janus::detail
